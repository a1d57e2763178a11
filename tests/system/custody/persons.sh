#!/usr/bin/env bash
# persons.sh DIR SCRATCH: tries the table "What each person can do" of docs/security/threat-model.md, and then looks for each act in the trail.
set -Eeuo pipefail
here=$(dirname "$(realpath "$0")")
# shellcheck source=/dev/null
. "$here/site.sh"
{
    strongroom vault enable
    strongroom kmip enable
    strongroom console enable
    strongroom iam user create mallory
    strongroom iam policy create stop --user web --policy-file Deny.json
    strongroom iam group create all
    strongroom iam policy create all --group all --policy-file Allow.json
} >said
web=$(strongroom iam access-key list --json | grep -oP 'AKIA\w+' | grep -vx "$AWS_ACCESS_KEY_ID")

echo "an operator gives out no right, but can withdraw each"
strongroom iam access-key disable "$web"
while read -ra words; do
    refused 'Admins must approve new credentials' strongroom "${words[@]}" </dev/null
done <<END
iam access-key create --user web
iam access-key enable $web
iam policy create all --user mallory --policy-file Allow.json
iam policy delete stop --user web
iam group add all --user mallory
iam role create open --trust-policy-file trust.json
vault token create mine --user web
kmip client create mine --user web --out mine
endpoint proxy-protocol set 10.0.0.1
console login --user admin
END
strongroom approve --key vault/admins/alice.key --key-passphrase-file alice.secret >said 2>&1 || true
for act in 'Vault token mine for arn:.*/web' 'logs arn:.*/admin in to the console' 'proxies name: 10.0.0.1'; do grep -q "$act" said; done

echo "one admin changes neither users nor protections"
while read -ra words; do
    refused 'approv|--as once for each admin' strongroom "${words[@]}" --as alice --as-password-file alice.secret </dev/null
done <<END
user create mine --password-file hsm.secret
user change-password web --password-file hsm.secret
user delete bob --role admin
cluster key rotate --end-logins
kms rotate
app create mine --out mine.bundle
END
for setting in approve-rights=off named-approvals=off wrap-with-trusted=off trusted-gcm-unwrap=on short-wrap-tags=on auto-join=on; do
    CLOUDHSM_ROLE=admin CLOUDHSM_PIN="alice:$(cat alice.secret)" refused '[Qq]uorum|approv' cloudhsm-cli cluster setting set "--${setting%=*}" "${setting#*=}"
done

# Only 32 requests can wait.
strongroom approve --key vault/admins/alice.key --key-passphrase-file alice.secret >said 2>&1 || true
mapfile -t options < <(grep -oP ', code \K[0-9-]+' said | sed 's/^/--reject=/')
strongroom approve --key vault/admins/alice.key --key-passphrase-file alice.secret "${options[@]}" >said
refused 'waits for 2' strongroom iam access-key create --user web
approve alice
refused 'waits for 1' strongroom iam access-key create --user web

echo "an approval permits one act, once"
approve bob
refused 'waits for 2' strongroom iam access-key create --user mallory
strongroom iam access-key create --user web --json >access
strongroom iam access-key delete "$(jq -r .access_key_id access)"
refused 'waits for 2' strongroom iam access-key create --user web

echo "only the requester gets an approved right"
alice=(--as alice --as-password-file alice.secret)
refused 'waits for 2' strongroom iam access-key create --user mallory "${alice[@]}"
approve alice bob
refused 'waits for 2' strongroom iam access-key create --user mallory
refused 'waits for 2' strongroom iam access-key create --user mallory --as bob --as-password-file bob.secret
strongroom iam access-key create --user mallory "${alice[@]}" >said 2>&1

echo "the evidence shows a request as its approvers saw it, and not as a refusal"
refused 'must approve' strongroom user create shown --password-file hsm.secret "${alice[@]}"
strongroom evidence create --out requests "${alice[@]}" >said 2>&1 || [ $? = 2 ]
jq -e '[.sections[][]] | any(.text | test("alice may create the crypto-user shown")) and any((.text | test("lacked approvals")) and (.attention | not))' requests/evidence.json

echo "the passwords of two admins approve a right too"
refused 'waits for 2' strongroom iam access-key create --user web --as alice --as-password-file alice.secret
strongroom iam access-key create --user web --json --as alice --as-password-file alice.secret --as bob --as-password-file bob.secret >access 2>said
strongroom iam access-key delete "$(jq -r .access_key_id access)"

echo "a repeated command that changes nothing needs no approval"
strongroom kmip client create twice --user web --out twice --as alice --as-password-file alice.secret --as bob --as-password-file bob.secret >said 2>&1
strongroom kmip client create twice --user web --out twice >said

echo "an admin rejects a long policy with the printed codes"
jq '.Statement[0].Sid = "a" * 5000' Allow.json >long.json
refused 'has 2 requests' strongroom iam policy create long --user mallory --policy-file long.json
mapfile -t options < <(grep -oP '\d{4}-\d{4}-\d{4}' said | sed 's/^/--reject=/')
strongroom approve --key vault/admins/alice.key --key-passphrase-file alice.secret "${options[@]}" >said

echo "the console's proxies and single sign-on need approvals"
refused 'waits for 2' strongroom iam role create open --trust-policy-file trust.json
approve alice bob
strongroom iam role create open --trust-policy-file trust.json >said
for change in 'enable --proxy 127.0.0.1' "oidc enable --issuer $AWS_ENDPOINT_URL --client-id console --group-role staff=open"; do
    read -ra words <<<"$change"
    refused 'waits for 2' strongroom console "${words[@]}"
    approve alice bob
    strongroom console enable --idle-minutes 720 >said
    refused 'waits for 2' strongroom console "${words[@]}"
    strongroom console enable --idle-minutes 30 >said
    strongroom console "${words[@]}" >said
done
strongroom console enable --proxy '' >said
refused 'waits for 2' strongroom console enable --proxy 127.0.0.1

echo "the IAM API needs the same approvals"
refused 'waits for 2' strongroom iam enable
approve alice bob
strongroom iam enable >said
refused 'AccessDenied.*waits for 2' /usr/bin/python3 -c 'import boto3, os
boto3.client("iam", endpoint_url=os.environ["AWS_ENDPOINT_URL"]).create_access_key(UserName="mallory")'

echo "a stopped machine queues only withdrawals"
strongroom stop >said
refused 'approve' strongroom iam access-key create --user mallory
strongroom iam access-key delete "$web"
strongroom up >said 2>&1 || true
strongroom unseal <hsm.secret >said
eventually strongroom ready

echo "each operation and each command is in the log"
refused . strongroom user create mine --as "alice:$(cat alice.secret)"
refused . strongroom iam access-key disable "$(jq -r .secret_access_key access)"
jq -nc '{eventTime: "2020-01-01T00:00:00.000Z", eventName: "Backdated"}' >backdated.event
mv backdated.event "$1/commands/"
eventually sh -c 'strongroom trail list --since 1h --json | grep Backdated'
/usr/bin/python3 "$here/call_everything.py" >called
eventually logged ".eventName == \"DeleteAccessKey\" and .requestParameters.accessKeyId == \"$web\""
logged ".eventName == \"CreateAccessKey\" and .responseElements.accessKeyId == $(jq .access_key_id access)"
logged '.eventName == "ClusterRotateKey" and .errorCode == "CommandFailed"'
logged '.eventName == "GiveRights" and (.requestParameters.rights | test("create an access key for .*/web"))'
logged '.errorCode == "InvalidSignatureException"'
logged '.eventSource == "vault.strongroom" and .errorCode'
calls >log
jq -r '"\(.eventSource) \(.eventName)"' log | sort -u | comm -23 <(sort called) - >said
[ ! -s said ]
if grep -F -e "$(jq -r .secret_access_key access)" -e "$(cat alice.secret)" -e swapped0secret log; then false; fi

echo "a receiver gets the calls, and their signed heads"
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=siem -addext subjectAltName=IP:127.0.0.1 -keyout siem.key -out siem.crt 2>said
/usr/bin/python3 "$here/receive_logs.py" >received 2>port &
trap 'kill $!' EXIT
eventually test -s port
settings=$(echo "$1"/hsms/*/hsm.json)
jq --arg to "https://127.0.0.1:$(head -1 port)/v1/logs" --arg ca "$PWD/siem.crt" '.audit.forward = [{name: "siem", kind: "otlp", $to, $ca, calls: true}]' "$settings" >changed
cat changed >"$settings"
eventually grep -q 'DeleteAccessKey' received
eventually grep -q 'head.*trail-' received

echo "the log is signed, has reached the store encrypted, and can't be cut"
strongroom iam user delete mallory >said
eventually logged '.eventName == "DeleteUser"'
eventually sh -c 'strongroom trail verify --json | jq -e ".intact and .anchored and .unsigned_calls == 0"'
strongroom trail verify --json | jq '.heads[0]' >head.json
eventually sh -c 'ls offsite/logs/*/trail-*/*.marks/* offsite/logs/*/hsm-*/segment*'
if grep -r -e eventName -e mallory offsite/logs; then false; fi
cp -r "$1/trail" copy
verify=(strongroom trail verify --folder copy --root vault/roots/owner-root.crt --head head.json)
"${verify[@]}"
sed -i '$d' "$(printf '%s\n' copy/*.jsonl | tail -1)"
refused shortened "${verify[@]}"
strongroom stop >said
rm -r "${1:?}/trail/"*
strongroom up >said 2>&1 || true
strongroom unseal <hsm.secret >said
eventually sh -c 'strongroom trail list --operation DeleteUser | grep DeleteUser'

echo "the log outlives the site, and one line of a pipe is enough for two equal passphrases"
strongroom stop >said
trap 'kill $!; strongroom stop --dir new' EXIT
cat roots.secret hsm.secret | strongroom restore --dir new --repository offsite --ceremony vault/roots --as alice --as bob --as-password-file alice.secret --as-password-file bob.secret >said 2>&1
eventually sh -c 'strongroom trail list --dir new --operation DeleteUser | grep DeleteUser'
