#!/usr/bin/env bash
# A deployment begins with SQLite and grows. Joins meet wrong input, and are interrupted at each step.
# shellcheck source=tests/system/machines/lab.sh
. "$(dirname "$0")/../lab.sh"

join() { shares | sr "$1" join "${ip[a]}" --zone "$1" --token "$(cat token)" "${@:2}"; }
has_only() { [ "$(sr a status | awk '$3 ~ /^10\./ && NF == 6 { printf "%s", $1 }')" = "$1" ]; }

unseal() { shares | sr "$1" unseal; }

# Without a terminal, some commands don't wait for the admins.
twice() { refused 'waits for 2 admins' "$@" && approve refusal && "$@"; }

# Cuts the power of the joining machine as soon as the command succeeds.
interrupt() { # MACHINE COMMAND…
    : >said
    join "$1" >said 2>&1 &
    eventually "${@:2}"
    power_off "$1"
    wait $! || true
    boot "$1"
}

step one machine with SQLite
boot a alice bob client b c
write_answers
sr a init --answers answers.json --yes --name "${ip[a]}"
hand_out_files
page client connect
new_signing_key signer
new_kms_key a web
load once
refused 'store move' sr a machine invite

step its records move to etcd, although the machine is killed in between
shares | page a 'store move' >said 2>&1 &
eventually grep -q '"transfer"' a/strongroom/strongroom.json
power_off a
wait $! || true
boot a
shares | page a 'store move'
eventually load once
eventually sr a status

step the move says how to take an endpoint off loopback
rm a/strongroom/endpoint/endpoint.json
sr a endpoint create
shares | page a 'store move' >said 2>&1
read -ra options <<<"$(sed -n 's/.* endpoint create //p' said)"
rm a/strongroom/endpoint/endpoint.json
sr a endpoint create "${options[@]}"
eventually load once

step wrong input leaves nothing behind
sr a machine invite --valid-for 1s | keep_token
sleep 2
refused expired join b
sr a machine invite | keep_token
refused 'incomplete or mistyped' sr b join "${ip[a]}" --zone b --token "$(head -c 60 token)"
refused 'token' sr b join "${ip[a]}" --zone b --token "$(head -c -5 token)AAAA"
refused 'does not answer' sr b join "${ip[c]}" --zone b --token "$(cat token)"
refused 'already has the machine a' join b --machine a
refused 'clocks' on b faketime -f +10m strongroom join "${ip[a]}" --zone b --token "$(cat token)"
on b nft 'add table ip wall; add chain ip wall in { type filter hook input priority 0; }; add rule ip wall in tcp dport 2380 drop'
refused 'port 2380' join b
on b nft flush ruleset
[ ! -e b/strongroom/strongroom.json ]
boot d
join d >said 2>&1 &
eventually code_in said
page bob approve --key-passphrase-file /media/vault/bob.password --reject "$(code_in said)"
if wait $!; then false; fi
grep 'was rejected' said
refused 'waits for 2 admins' join d --no-wait
sr alice ceremony create --out other-roots --no-passphrase
sr alice approve --key alice.key --key-passphrase-file /media/vault/alice.password --ceremony other-roots --request "$(code_in refusal)"
page bob approve --key-passphrase-file /media/vault/bob.password --request "$(code_in refusal)"
refused 'identity CAs of another cluster' join d
power_off d
eventually has_only a

step the second machine is interrupted before and after its approval
interrupt b test -e b/strongroom/strongroom.json
refused 'waits for 2 admins' join b --no-wait
approve refusal
interrupt b grep -q 'restarts its member' said
interrupt b sh -c 'grep -q "\"peers\"" b/strongroom/strongroom.json'
interrupt b sh -c 'test -e b/strongroom/clusters/*/machine/admission.json'
join b
join b
eventually has_only ab
eventually shows a "Two machines don't survive the loss of a"

step the learner is not needed
power_off b
new_kms_key a alone
boot c
refused "can't reach b" join c
boot b
sr b up || true
shares | sr b unseal
approved page c join
eventually shows c 'survives the loss of any one machine'
load once

step "an HSM stays at its machine's address"
refused 'loopback address' sr a hsm add --ceremony /media/vault/roots "${roots[@]}"
refused "which can't change" sr a hsm set-address --address 10.0.0.99

step credentials are replaced with an overlap
twice page a 'app rotate' --as-password-file /media/vault/alice.password
load once
cp a/web-new.bundle client/
sr client connect web-new.bundle
refused 'older ones' sr client connect web.bundle
cp alice/cluster.bundle client/
refused 'this bundle has none' sr client connect cluster.bundle
load once
twice sr b app rotate web --overlap 1s --out third.bundle --as alice --as-password-file /media/vault/alice.password
eventually refused C_Login load sign
cp b/third.bundle client/
sr client connect third.bundle
load once

step a member without its data does not vote
power_off b
new_signing_key acknowledged
power_off a
power_off c
rm -r c/strongroom/clusters/*/machine/data-*
for machine in b c; do boot $machine && { sr $machine up || true; }; done
eventually grep -q 'has lost its data' c/strongroom/supervisor.log
refused 'most members of etcd' sr b status
boot a
sr a up || true
for machine in a b c; do eventually unseal $machine; done
eventually shows c 'survives the loss of any one machine'
on client cloudhsm-cli key list | grep '"acknowledged"'

step two machines remove each other at the same time
for pair in 'b c' 'c b'; do
    refused 'waits for 2 admins' sr "${pair% *}" machine remove "${pair#* }" --no-wait
    approve refusal
done
sr b machine remove c >b.said 2>&1 &
sr c machine remove b >c.said 2>&1 || true
wait $! || true
cat b.said c.said
[ "$(cat b.said c.said | grep -c 'has destroyed its keys')" = 1 ]
removed=$(grep -ohP '^ok +\K[bc](?= is removed)' b.said c.said)
eventually sr a status
load once

step the removed machine says so, and does not return with its old keys
eventually refused 'was removed from the cluster' sr "$removed" status
refused 'was removed from the cluster' join "$removed"
sr "$removed" cluster delete --yes
refused 'servers of an earlier cluster' join "$removed"
