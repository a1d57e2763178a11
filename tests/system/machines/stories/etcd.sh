#!/usr/bin/env bash
# Faults of etcd that users of k3s and kubeadm have reported, which the machines must repair by themselves. Then a full disk and a wrong clock.
# shellcheck source=tests/system/machines/lab.sh
. "$(dirname "$0")/../lab.sh"

# These commands are the fault. An operator needs none of them.
ctl() { # MACHINE ARGUMENT…
    # shellcheck disable=SC2016 # the inner shell expands it
    on "$1" sh -c 'cd strongroom/clusters/*/machine && exec etcdctl --cacert trusted.crt --cert machine.crt --key machine.key --endpoints "$0:2379" "$@"' "${ip[$1]}" "${@:2}"
}
damage() { # MACHINE ARGUMENT-OF-etcd.py…
    # shellcheck disable=SC2016 # the inner shell expands it
    on "$1" sh -c 'cd strongroom/clusters/*/machine && exec /usr/bin/python3 "$@"' - "$here/etcd.py" "${ip[$1]}" "${@:2}"
}
voters() { [ "$(ctl a member list | grep -c ', false$')" = "$1" ]; }
logged() { grep -q -- "$2" "$1/strongroom/servers.log"; } # MACHINE TEXT
pids() { for machine in a b c; do on $machine pgrep -x etcd; done; }
is_small() { [ "$(stat -c %s "$1"/strongroom/clusters/*/machine/data-*/member/snap/db)" -lt 50000000 ]; }

step a learner that never started does not block a join # k3s 2306
first_machine
ctl a member add ghost --learner --peer-urls https://10.0.0.99:2380
mkdir b && mount -t tmpfs -o mode=755 b b
boot b c
approved page b join
logged a 'belongs to no machine'
page client connect
new_signing_key signer

step a promotion that its machine did not notice is undone # kubeadm 3317
eventually ctl a member promote "$(ctl a member list | awk -F ', ' '$3 == "b" { print $1 }')"
eventually logged b 'starts again as a learner'
eventually voters 1
approved page c join
eventually shows a 'survives the loss of any one machine'
voters 3

step a member that pauses is not restarted, and its old data is no rollback # k3s 5881, etcd 20418
before=$(pids)
eventually shows a ' leader '
leader=$(cut -d ' ' -f 1 attempt)
on "$leader" pkill -STOP -x etcd
eventually new_signing_key meanwhile
sleep 10
on "$leader" pkill -CONT -x etcd
for machine in a b c; do eventually sr $machine status; done
[ "$(pids)" = "$before" ]
load sign

step an HSM that pauses does not hold up the API of its machine
on a pkill -STOP -f '^[^ ]*strongroom-hsm '
eventually on a /usr/bin/python3 -c 'import boto3, os, botocore.config
once = botocore.config.Config(retries={"total_max_attempts": 1}, read_timeout=45)
api = boto3.client("cloudhsmv2", os.environ["AWS_REGION"], endpoint_url=os.environ["AWS_ENDPOINT_URL"], config=once)
assert sorted(hsm["State"] for hsm in api.describe_clusters()["Clusters"][0]["Hsms"]) == ["ACTIVE", "ACTIVE", "DEGRADED"]'
on a pkill -CONT -f '^[^ ]*strongroom-hsm '
eventually sr a status

step the members are defragmented in turn
damage a fill 130
for machine in a b c; do eventually is_small $machine; done
for machine in a b c; do logged $machine 'so it is defragmented'; done
[ "$(pids)" = "$before" ]

step "the quota's alarm ends when there is room"
damage a alarm
eventually sh -c 'grep -q "below the quota again" ?/strongroom/servers.log'
eventually new_signing_key afterwards
eventually sr a status

step a full disk stops a removal before it begins
mount -o "remount,size=$(($(df --output=used -k b | tail -n 1) + 70000))k" b
cat /dev/zero >b/filler || true
refused 'disk of b is full' sr a machine remove c --no-wait
refused 'its disk is full' sr a status
rm b/filler
eventually sr a status

step a machine with a wrong clock is named, is not ready, and ends no overlap
refused 'waits for 2 admins' page a 'app rotate' --as-password-file /media/vault/alice.password
approve refusal
page a 'app rotate' --as-password-file /media/vault/alice.password
sr c stop
# shellcheck disable=SC2016 # the loader expands it
on c env LD_PRELOAD='/usr/$LIB/faketime/libfaketimeMT.so.1' FAKETIME=+2d FAKETIME_DONT_FAKE_MONOTONIC=1 strongroom up || true
shares | sr c unseal
eventually refused 'minutes ahead of' sr a status
eventually refused 'minutes ahead of' sr c ready
sleep 6 # one round of the servers
[ "$(sr a iam key list | grep -cw web)" = 2 ]

step a recovery at another address is refused at once # k3s 4296
power_off a
power_off b
on c ip address flush dev eth0
on c ip address add 10.0.0.99/24 dev eth0
refused "no longer has its address ${ip[c]}" sr c machine recover --off a --off b --as alice --as bob "${passwords[@]}"
