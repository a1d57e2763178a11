# shellcheck shell=bash
# Three machines and what their clients see. Each machine is a folder in /srv with a loopback address, and all use one etcd.
# `run` gives each story its own network and its own /srv, so paths and addresses are the same in every run.
set -Eeuo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source=tests/system/machines/expect.sh
. "$here/expect.sh"
PATH=${STRONGROOM_PROGRAMS:-$here/../../../artifacts/strongroom}:$PATH
declare -A address=([a]=127.0.0.11 [b]=127.0.0.12 [c]=127.0.0.13 [restored]=127.0.0.21)
admin=(--as admin --as-password-file /srv/site/password)
store=(--etcd-endpoints 127.0.0.9:2379 --etcd-ca /srv/site/ca.crt --etcd-cert /srv/site/all.crt --etcd-key /srv/site/all.key)
region=xx-central-1
mkdir -p /srv/site /srv/offsite
cd /srv/site || exit 1

stop_all() {
    local file
    for file in /srv/*/strongroom.json; do [ ! -e "$file" ] || strongroom stop --dir "${file%/*}" >/dev/null || true; done
    [ -z "${etcd:-}" ] || { kill "$etcd" && wait "$etcd"; } || true
    etcd=
}
trap stop_all EXIT
trap 'echo "failed in line $LINENO of ${BASH_SOURCE[0]##*/}: $BASH_COMMAND" >&2' ERR

on() { strongroom "${@:2}" --dir "/srv/$1"; } # MACHINE ARGUMENT…
# shellcheck source=/dev/null
as_admin() { (. "/srv/$1/env" && CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:$(cat password) cloudhsm-cli "${@:2}"); } # MACHINE ARGUMENT…
sum() { sha256sum "$1" | cut -c -64; }

start_etcd() {
    etcd --data-dir /srv/etcd --{listen,advertise}-client-urls=https://127.0.0.9:2379 --{listen,initial-advertise}-peer-urls=http://127.0.0.9:2380 \
        --initial-cluster default=http://127.0.0.9:2380 --client-cert-auth --trusted-ca-file ca.crt --cert-file all.crt --key-file all.key >etcd.log 2>&1 &
    etcd=$!
    eventually grep -q 'ready to serve' etcd.log
}

first_machine() {
    local new=(-x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 3650)
    openssl req "${new[@]}" -subj /CN=ca -keyout ca.key -out ca.crt
    openssl req "${new[@]}" -subj /CN=all -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE -keyout all.key -out all.crt \
        -addext "subjectAltName=IP:127.0.0.9,DNS:kms.example.com"
    echo admin-password >password
    echo proxy-password >proxy.password
    start_etcd
    strongroom ceremony create --out roots --no-passphrase
    on a cluster create --store etcd "${store[@]}" --address "${address[a]}" --root-of-trust file --ceremony /srv/site/roots --json >created
    sed -n '/^{/,/^}/p' created | jq -r .activation_code >code
    grep -om 1 'cluster-[a-z2-7]\{11,\}' created | sed -n 1p >cluster
    on a cluster csr --out csr
    openssl x509 -req -in csr -CA ca.crt -CAkey ca.key -days 3600 -out cluster.crt
    on a cluster initialize --signed-cert cluster.crt --trust-anchor ca.crt
    on a cluster activate --code-file code --password-file password
    serve a --name kms.example.com
    cp /srv/a/client/endpoint-ca.crt .
    admin_key_of a >admin.key
}

join() { # MACHINE
    on "$1" host enroll --cluster "$(cat cluster)" --zone "$1" --address "${address[$1]}" "${store[@]}" --out "$1.application"
    on a host admit --application "$1.application" --sha256 "$(sum "$1.application")" "${admin[@]}" --out "$1.admission"
    on "$1" host join --admission "$1.admission" --sha256 "$(sum "$1.admission")"
    serve "$@"
}

serve() { on "$1" endpoint create --address "${address[$1]}" "${@:2}" && on "$1" kms create "${admin[@]}"; } # MACHINE [OPTION…]
# shellcheck source=/dev/null
admin_key_of() { (. "/srv/$1/env" && echo "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY"); } # MACHINE
server_of() { jq -r .server "/srv/$1/kms/kms.json"; }

# A request to the load balancer's name, which reaches one machine.
ask() { # MACHINE PORT PATH [OPTION-OF-CURL…]
    curl -sS -m 30 --fail-with-body --cacert endpoint-ca.crt --connect-to "kms.example.com:$2:${address[$1]}:$2" "${@:4}" "https://kms.example.com:$2/$3"
}
signed() { ask "$1" 2226 "" --aws-sigv4 "aws:amz:$region:$2" --user "$(cat "$3.key")" "${@:4}"; } # MACHINE SERVICE CALLER [OPTION-OF-CURL…]
kms() { signed "$1" kms "$2" -H 'Content-Type: application/x-amz-json-1.1' -H "X-Amz-Target: TrentService.$3" -d "$4" "${@:5}"; } # MACHINE CALLER OPERATION JSON
cloudhsm() { signed "$1" cloudhsm admin -H 'Content-Type: application/x-amz-json-1.1' -H "X-Amz-Target: BaldrApiService.$2" -d "$3"; }
decrypt() { kms "$1" "$2" Decrypt "$(cat ciphertext)" "${@:3}" | jq -er .Plaintext; } # MACHINE CALLER
secret() { ask "$1" 8200 "v1/${3:-mariadb}/data/1" -H "X-Vault-Token: $(cat "$2.token")" | jq -er .data.data.data; } # MACHINE TOKEN [MOUNT]
new_key() { on "$1" iam key create --user app --json | jq -r '.access_key_id + ":" + .secret_access_key' >"$2.key"; } # MACHINE NAME

# Serves a database's data key, which the first read generates.
add_database() { # MACHINE TOKEN
    on "$1" vault serve
    on "$1" vault add-secret --mount mariadb --id 1 --key alias/orders
    on "$1" vault create-token --user app --name db >"$2.token"
    eventually secret "$1" "$2"
    secret "$1" "$2" >"$2.secret"
}

# The proxy's address, certificate and login are settings of each machine. Its key stores are not.
serve_proxy() { on "$1" xks serve --listen "${address[$1]}:8443" --certificate all.crt --certificate-key all.key --user proxy --password-file proxy.password; }

assume_role() { # MACHINE
    signed "$1" sts admin -d "Version=2011-06-15&Action=AssumeRole&RoleSessionName=job&RoleArn=arn:aws:iam::$(on "$1" iam account list | sed -n 1p):role/job" >session
    part() { grep -oP "(?<=<$1>)[^<]+" session; }
    echo "$(part AccessKeyId):$(part SecretAccessKey)" >job.key
    part SessionToken >job.session
}

use_every_feature() { # MACHINE
    local key
    echo '{"Statement": {"Effect": "Allow", "Action": ["kms:*", "kmip:*"], "Resource": "*"}}' >policy.json
    key=$(kms "$1" admin CreateKey '{}' | jq .KeyMetadata.KeyId)
    kms "$1" admin CreateAlias '{"AliasName": "alias/orders", "TargetKeyId": '"$key}"
    kms "$1" admin Encrypt '{"KeyId": "alias/orders", "Plaintext": "b3JkZXJz"}' | jq '{CiphertextBlob}' >ciphertext
    on "$1" iam user create --user app
    on "$1" iam group create --group apps
    on "$1" iam group add --group apps --user app
    on "$1" iam policy put --group apps --name keys --file policy.json
    new_key "$1" app
    new_key "$1" deleted
    on "$1" iam key delete --access-key-id "$(cut -d : -f 1 deleted.key)"
    jq -n --arg account "$(on "$1" iam account list | sed -n 1p)" '{Statement: {Effect: "Allow", Principal: {AWS: $account}, Action: "sts:AssumeRole"}}' >trust.json
    on "$1" iam role create --role job --trust trust.json
    on "$1" iam policy put --role job --name keys --file policy.json
    add_database "$1" db
    on "$1" kmip serve
    on "$1" kmip create-client --user app --name node --days 3600 --out node
    on "$1" endpoint origins --allow https://app.example
    as_admin "$1" user create --username proxy --role crypto-user --password "$(cat proxy.password)"
    serve_proxy "$1"
    on "$1" xks add-store --prefix team --key outer >xks.json
    cloudhsm "$1" ModifyCluster '{"ClusterId": "'"$(cat cluster)"'", "BackupRetentionPolicy": {"Type": "DAYS", "Value": "365"}}'
    cloudhsm "$1" TagResource '{"ResourceId": "'"$(cat cluster)"'", "TagList": [{"Key": "team", "Value": "blue"}]}'
    on "$1" region store --region $region --store /srv/offsite --key /srv/site/region.key
}

# Succeeds if a machine gives the answers that `use_every_feature` has set up.
has_every_feature() { # MACHINE
    [ "$(decrypt "$1" app)" = b3JkZXJz ] &&
        refused UnrecognizedClient kms "$1" deleted ListKeys '{}' &&
        [ "$(decrypt "$1" job -H "X-Amz-Security-Token: $(cat job.session)")" = b3JkZXJz ] &&
        [ "$(secret "$1" db)" = "$(cat db.secret)" ] &&
        openssl s_client -connect "${address[$1]}:5696" -CAfile endpoint-ca.crt -verify_hostname kms.example.com -verify_return_error \
            -cert node/client.crt -key node/client.key -tls1_2 -brief </dev/null &&
        ask "$1" 2226 "" -X OPTIONS -i -H 'Origin: https://app.example' -H 'Access-Control-Request-Method: POST' | grep -i '^access-control-allow-origin' &&
        ask "$1" 8443 team/kms/xks/v1/health --cacert ca.crt --aws-sigv4 "aws:amz:$region:kms-xks-proxy" -H 'Content-Type: application/json' \
            --user "$(grep -oP '(?<="AccessKeyId": ")[^"]+' xks.json):$(grep -oP '(?<="RawSecretAccessKey": ")[^"]+' xks.json)" \
            -d '{"requestMetadata": {"kmsRequestId": "test", "kmsOperation": "KmsHealthCheck"}}' | grep ACTIVE &&
        cloudhsm "$1" DescribeClusters '{}' | jq -e '.Clusters[0] | ., (.BackupRetentionPolicy.Value == "365" and .TagList == [{Key: "team", Value: "blue"}])' &&
        on "$1" region list | grep /srv/offsite
}
