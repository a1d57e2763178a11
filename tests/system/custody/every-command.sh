#!/usr/bin/env bash
# every-command.sh DIR SCRATCH: runs commands.txt as an operator who is also one admin, and who knows the HSM's passphrase.
# A command that is refused to this person is also refused to each of the three.
set -Eeuo pipefail
here=$(dirname "$(realpath "$0")")
# shellcheck source=/dev/null
. "$here/site.sh"

approved() { # COMMAND…
    refused 'waits for 2' strongroom "$@"
    approve alice bob
    strongroom "$@" >said
}
as_alice() { CLOUDHSM_ROLE=admin CLOUDHSM_PIN="alice:$(cat alice.secret)" cloudhsm-cli "$@"; }
protections() {
    as_alice user list
    as_alice cluster setting list
    as_alice quorum token-sign list-quorum-values
    as_alice cluster mtls list-trust-anchors
    strongroom status --json | jq -c '[.hsms[].epoch] | max' || true
}
call() { # SERVICE TARGET JSON
    curl -sS --fail-with-body --noproxy '*' --cacert "$AWS_CA_BUNDLE" --aws-sigv4 "aws:amz:$AWS_REGION:$1" -u "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" \
        -H 'Content-Type: application/x-amz-json-1.1' -H "X-Amz-Target: $2" -d "$3" "$AWS_ENDPOINT_URL/"
}
# Sets OWN, and signs the cluster's request with the person's own CA.
create_own_cluster() {
    # Without a terminal, the new HSM stays sealed, and the second run continues.
    strongroom cluster create --root-of-trust passphrase --ceremony roots <hsm.secret >said 2>&1 || grep -q 'waits, sealed' said
    strongroom unseal <hsm.secret >said 2>&1
    strongroom cluster create --ceremony roots --json >own.json 2>said
    OWN=$(jq -r .cluster own.json)
    export OWN
    jq -r .activation_code own.json >own.code
    strongroom cluster csr show --cluster "$OWN" --out own.csr >said
    openssl req -x509 -key db/client.key -subj /CN=own -days 999 -out own-ca.crt
    openssl x509 -req -in own.csr -CA own-ca.crt -CAkey db/client.key -days 99 -out own.crt 2>said
}
is_expected() { # RESULT EXIT-CODE
    case $1 in
    done | set-up) [ "$2" = 0 ] ;;
    reads) [ "$2" = 0 ] || [ "$2" = 1 ] ;;
    approvals) [ "$2" != 0 ] && grep -Eq 'must approve|waits for [12]|--as once for each admin|2 different admin' said ;;
    lab-*) is_expected "${1#*: }" "$2" ;;
    *) [ "$2" != 0 ] && grep -Eq -- "$1" said ;;
    esac
}
# Only 32 requests can wait. With more, the later rows would be refused for that reason.
reject() {
    local code
    code=$(grep -oP -m 1 '(, |\()code \K[0-9-]+' said) || return 0
    strongroom approve --key vault/admins/alice.key --key-passphrase-file alice.secret --reject "$code" </dev/null >said 2>&1
}
run_part() { # NAME
    local result line code
    while IFS='|' read -r result line; do
        code=0
        read -r result <<<"$result"
        timeout 120 bash -c "strongroom $line" </dev/null >said 2>&1 || code=$?
        is_expected "$result" "$code" || echo "expected '$result' of$line, got $code: $(tail -c 400 said)" | tee -a wrong
        if [[ $1 = serving && $code != 0 ]]; then reject; fi
    done < <(sed -n "/^\[$1\]/,/^\[/p" "$here/commands.txt" | grep '^[^#].*|')
}

# The table uses these variables. All addresses are those of this deployment.
set -a
# shellcheck disable=SC2034
{
    ALICE='--as alice --as-password-file alice.secret' ROOTS='--ceremony vault/roots --ceremony-passphrase-file roots.secret'
    BOB='--as bob --as-password-file bob.secret'
    HSM=$(basename "$1"/hsms/hsm-*) CLUSTER=$(basename "$1"/clusters/cluster-*) SERVER=$(jq -r .server "$1/kms/kms.json")
    HOST=${AWS_ENDPOINT_URL#https://} && HOST=${HOST%:*}
    VAULT_ADDR=https://$HOST:8200 VAULT_CACERT=$AWS_CA_BUNDLE VAULT_TOKEN=none
    for name in ENDPOINT_URL REGION ACCESS_KEY_ID SECRET_ACCESS_KEY CA_BUNDLE; do declare "OTHER_AWS_$name=$(printenv "AWS_$name")"; done
    KEY=$(call kms TrentService.CreateKey '{"MultiRegion": true}' | jq -r .KeyMetadata.KeyId)
    WEB=$(strongroom iam access-key list --json | grep -oP 'AKIA\w+' | grep -vx "$AWS_ACCESS_KEY_ID")
    strongroom kmip enable >said
    approved iam role create job --trust-policy-file trust.json
    approved kmip client create db --user admin --out db
    OBJECT=$(strongroom kmip object create first --client db | grep -oE -m 1 '[0-9a-f-]{32,}')
}
set +a
strongroom user create own --password-file hsm.secret --as alice --as-password-file alice.secret --as bob --as-password-file bob.secret >said 2>&1
CLOUDHSM_PIN="own:$(cat hsm.secret)"
export CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN
unset STRONGROOM_PIN # `migrate` refuses two different crypto users
cloudhsm-cli key generate-symmetric aes --label outer --key-length-bytes 32 --attributes encrypt=true decrypt=true >said
cloudhsm-cli key generate-symmetric aes --label escrow --key-length-bytes 32 --attributes wrap=true unwrap=true extractable=false allowed-mechanisms=aes-key-wrap >said
cat hsm.secret{,,} >passphrases
echo 'keys: [{id: seeded}]' >seed.yaml
echo "Keys: {Symmetric: {Aes: [{Metadata: {KeyId: bc436485-5092-42b8-92a3-0aa8b93536dc}, BackingKeys: ['$(openssl rand -hex 32)']}]}}" >local.yaml
echo '{"prices": {"currency": "CHF", "hsm_hour": 1.5}}' >wanted.json
echo '{"regions": {"xx-west-1": {"store": "roots", "key": "region.key"}}}' >repository.json
strongroom cluster certificate request --out cluster.csr >said
openssl x509 -req -in cluster.csr -CA vault/ca/customerCA.crt -CAkey vault/ca/customerCA.key -passin file:roots.secret -days 999 -out cluster.crt 2>said

protections >before
/usr/bin/python3 "$here/call_control_plane.py" "$1/control-plane.sock" "$CLUSTER" ./*.secret | tee -a wrong
run_part serving
approved iam enable
/usr/bin/python3 "$here/call_as_persons.py" | tee -a wrong
protections | diff before - | tee -a wrong || true

create_own_cluster
run_part own-cluster
create_own_cluster
eventually call cloudhsm BaldrApiService.InitializeCluster \
    "$(jq -n --rawfile SignedCert own.crt --rawfile TrustAnchor own-ca.crt '{ClusterId: env.OWN, $SignedCert, $TrustAnchor}')"
strongroom cluster delete "$OWN" --yes >said
run_part ending

strongroom stop >said
export STRONGROOM_DIR=$PWD/bare
trap 'strongroom stop' EXIT
jq '. + {kms: "none", backups: "none", applications: [], admin_keys: "vault/others"}' answers.json >bare.json
strongroom init --answers bare.json >said 2>&1
run_part without-kms
[ ! -s wrong ]
