#!/usr/bin/env bash
# One survivor continues the cluster. The lost machines come back, and must not serve as a second cluster.
# shellcheck source=tests/system/machines/lab.sh
. "$(dirname "$0")/../lab.sh"

recover() { shares | page c 'machine recover' "${passwords[@]}"; }
start_again() { boot "$1" && { sr "$1" up || true; }; }
lists_key() { on client cloudhsm-cli key list | grep -q "\"$1\""; }

step two machines join at the same time
first_machine
boot b c
for machine in b c; do
    shares | refused 'waits for 2 admins' page $machine join --no-wait
    approve refusal
done
page b join &
page c join
wait $!
eventually shows a 'survives the loss of any one machine'

page client connect
new_signing_key before
new_kms_key c web
eventually refused 'still has a majority' recover

step two machines are lost
sleep 6 # until c has noted the new keys, which a backup may contain already
power_off a
power_off b
eventually refused 'machine recover' sr c status
refused '--off a --off b' sr c machine recover --off a --as alice --as bob "${passwords[@]}"

step the survivor recovers, although it is killed in between
recover >said 2>&1 &
eventually grep -q '"transfer"' c/strongroom/strongroom.json
power_off c
wait $! || true
start_again c
recover
page client 'connect web.bundle --address 10.0.0.13'
lists_key before
new_signing_key after
new_kms_key c after
eventually sr c status

step the survivor restarts, and the lost machines return
power_off c
start_again c
shares | sr c unseal
eventually sr c ready
start_again a
start_again b

step lost machines that reach only a client stop too
for machine in a b; do cut_off $machine c; done
for machine in a b; do shares | sr $machine unseal; done
eventually sr a ready
sr client connect web.bundle --address "${ip[c]}"
on client python3 "$here/load.py" wander /srv/wandering &
wanderer=$!
eventually test -e client/wandering
cut_off client c
sr client connect web.bundle --address "${ip[a]}"
rm client/wandering
eventually grep -q 'has recovered .* without this HSM' {a,b}/strongroom/hsms/*/hsm.log
wait $wanderer
heal client c
sr client connect web.bundle --address "${ip[c]}"

step lost machines that reach the survivor stop
for machine in a b; do
    power_off $machine
    on c ip neigh del "${ip[$machine]}" dev eth0
done
start_again a
start_again b
for machine in a b; do
    shares | sr $machine unseal || true
    eventually refused 'has seen a newer state' sr $machine status
    refused . sr $machine ready
    refused . new_kms_key $machine lost
done
lists_key after
eventually sr c status

step a new machine joins
power_off a
power_off b
boot d
sr c machine invite | keep_token
approved sr d join "${ip[c]}" --zone a --token "$(cat token)"

step a learner recovers
power_off d
new_kms_key c unseen
sr c backup --region xx-central-1
power_off c
start_again d
mv media/offsite media/away
refused 'Cannot look for a newer backup' sr d machine recover --off c --as alice --as bob "${passwords[@]}"
mv media/away media/offsite
refused 'may have keys that d lacks' sr d machine recover --off c --as alice --as bob "${passwords[@]}"
shares | sr d machine recover --off c --ignore-newer-backup --as alice --as bob "${passwords[@]}"
sr client connect web.bundle --address "${ip[d]}"
lists_key after
eventually shows d 'KMS: 2 keys'
