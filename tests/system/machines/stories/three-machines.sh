#!/usr/bin/env bash
# The page "Three machines" as written, with shares and a quorum. No call of a client may fail while machines are lost, replaced and cut off.
# shellcheck source=tests/system/machines/lab.sh
. "$(dirname "$0")/../lab.sh"

# Lets every client finish some calls, and prints the longest ones for the benchmark.
no_call_failed() { # EVENT
    : >>client/calls
    local client before
    for client in pkcs11-new pkcs11 boto3.{0,1,2}; do
        before=$(grep -c "^$client " client/calls || true)
        eventually sh -c "[ \$(grep -c '^$client ' client/calls) -ge $((before + 4)) ]"
    done
    load report calls | sed "s/^/gap, $1: /"
}

vault_answers() { on client sh -c "curl -sSf --cacert \$AWS_CA_BUNDLE https://keys.example.com:8200/v1/sys/health"; }

step build
first_machine
boot b c
approved page b join
approved page c join
eventually page b status
grep 'survives the loss of any one machine' attempt
has_limit() { sr b status --json | jq -e '.limits[] | select(.name == "machines-connections") | .max > 0'; }
eventually has_limit

step connect
page client connect
sr a vault serve
page a 'endpoint proxies'
page a 'config haproxy' | sed 1d >haproxy.cfg
balance haproxy.cfg
new_kms_key a web
new_signing_key signer
load once
load run calls >load.log 2>&1 &
no_call_failed "all machines work"
eventually grep -rq "sourceIPAddress\": *\"${ip[client]}" {a,b,c}/strongroom
eventually sr b trail verify
[ "$(grep -c 'are as they were written' attempt)" = 3 ]
sr c evidence --out report --as alice --as-password-file /media/vault/alice.password # it fails if the evidence has a gap

step lose the first machine
power_off a
no_call_failed "a machine is lost"
eventually refused 'One more failure stops the service' sr b status
grep -q 'machine remove a' refusal
eventually sr b ready
refused 'no working majority' sr b machine remove c

step replace it
approved page b 'machine remove'
sed '/waits for/q' said | grep 'must log in again' # before anybody approves

page b 'machine invite' | keep_token
boot d
approved page d join
sr c config haproxy >haproxy.cfg
balance haproxy.cfg
page client connect
eventually shows d 'survives the loss of any one machine'
[ "$(sr d iam account list | wc -l)" = 1 ]
eventually vault_answers
no_call_failed "a machine is replaced"
sr d trail list 2>&1 >/dev/null | grep 'Only the newest 50'
sr d trail list --operation CreateAlias | grep alias/web # this call went to the lost machine
sr d trail verify

step the removed machine reaches nothing
boot a
etcd_of_a=$(echo a/strongroom/clusters/*/machine)
# In TLS 1.3, etcd hangs up while curl already sends. So curl fails in the handshake (35), in HTTP/2 (16), or as it sends or receives (52, 55, 56).
refused '^curl: \((16|35|52|55|56)\)' on a curl -sSk -m 10 --cert "/srv/${etcd_of_a#a/}/machine.crt" --key "/srv/${etcd_of_a#a/}/machine.key" "https://${ip[b]}:2379/version"
power_off a

step cut off the leader
eventually shows b ' leader '
leader=$(cut -d ' ' -f 1 attempt)
mapfile -t others < <(printf '%s\n' b c d | grep -vx "$leader")
cut_off "$leader" "${others[@]}"
eventually refused . sr "$leader" ready
no_call_failed "a machine is cut off"
heal "$leader" "${others[@]}"
eventually sr "$leader" status
no_call_failed "it returns"

# The program's HSM is not known, so each one is restarted.
step the login survives a failover after the removal
for machine in b c d; do
    on $machine pkill -9 -f '^[^ ]*strongroom-hsm '
    eventually refused sealed sr $machine ready
    shares | sr $machine unseal
    eventually sr $machine status
done
no_call_failed "the HSMs restart in turn"

step restore the site elsewhere
sr d backup --region xx-central-1
for machine in b c d client; do power_off $machine; done
boot x y client
rm client/haproxy.id
shares | page x restore "${roots[@]}" "${passwords[@]}"
page client 'connect web.bundle --address 10.0.0.21'
power_off x
boot x
sr x up || true
shares | sr x unseal
eventually sr x ready
sr x machine invite | keep_token
for name in alice bob; do sr $name approve --key $name.key --address "${ip[x]}"; done
for bundle in {alice,bob}/cluster.bundle client/web.bundle; do
    moved=$(jq --arg hsm "${ip[x]}:2223" '.hsms = [$hsm]' "$bundle")
    echo "$moved" >"$bundle"
done
approved sr y join "${ip[x]}" --zone b --token "$(cat token)"
sr y config haproxy >haproxy.cfg
sr client connect web.bundle
balance haproxy.cfg
load once
eventually vault_answers
eventually sr x status
eventually shows y "Two machines don't survive the loss of x"
