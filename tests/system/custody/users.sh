#!/usr/bin/env bash
# A deployment begins with one user, and its servers then get their own. Every server must still work. tests/system/debian/systemd.sh tries the real units.
set -uo pipefail
here=$(dirname "$(realpath "$0")")
. "$here/../debian/check.sh"
. "$here/../expect.sh"
owner=daemon servers=nobody member=bin
work=$(mktemp -d) && cd "$work" && chown $owner . && chmod 755 . || exit
umask 022
cp -a "$here/../../../artifacts/strongroom" programs
export STRONGROOM_DIR=$work/d PATH=$work/programs:$PATH AWS_EC2_METADATA_DISABLED=true
dir=$STRONGROOM_DIR launcher='' of_etcd=''
trap 'strongroom stop; [ -z "$launcher" ] || kill "$launcher"; [ -z "$of_etcd" ] || kill "$of_etcd"; wait; cd /; rm -rf "$work"' EXIT

as() { setpriv --reuid "$1" --regid "$(id -g "$1")" --init-groups "${@:2}"; }
has() { grep -- "$1" >/dev/null; } # grep -q would break the pipe
load() {
    # shellcheck source=/dev/null
    . "$dir/env" && PATH=$work/programs:$PATH
    address=$(grep -oP '(?<=//)[0-9.]+' <<<"$AWS_ENDPOINT_URL")
}
call() { # SERVICE TARGET JSON
    curl -sS --noproxy '*' --fail-with-body --cacert "$AWS_CA_BUNDLE" --aws-sigv4 "aws:amz:$AWS_REGION:$1" -u "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" \
        -H 'Content-Type: application/x-amz-json-1.1' -H "X-Amz-Target: $2" -d "$3" "$AWS_ENDPOINT_URL/"
}
kms() { call kms "TrentService.$1" "$2"; }
cloudhsm() { call cloudhsm "BaldrApiService.$1" "$2"; }
decrypts() { kms Decrypt "$(jq '{CiphertextBlob}' "$1")" | jq -e '.Plaintext == "c2VjcmV0"'; }
encrypt() { kms Encrypt "{\"KeyId\": \"$1\", \"Plaintext\": \"c2VjcmV0\"}"; }
certify() { as $owner bash -c "umask 077 && mkdir -p private && cd private &&
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=$2 -keyout $1.key -out $1.crt"; }
shows() { { openssl s_client -connect "$address:$1" </dev/null 2>&1 || true; } | has "CN *= *$2"; }
proxy() { strongroom xks enable --listen "$address:8443" --certificate "private/$1.crt" --certificate-key "private/$1.key" --hsm-user crypto_user --password-file d/customer/crypto_user.password; }
pid_of() { pgrep -u "$1" -f "strongroom $2 --dir $dir\$"; }
console() { curl -sSk --noproxy '*' --fail-with-body -b cookies -c cookies -H "Origin: https://$address:2280" "https://$address:2280/$1" "${@:2}"; }
launch() {
    (cd / && exec setpriv --reuid $servers --regid "$(id -g $servers)" --init-groups env -u STRONGROOM_SERVERS_USER strongroom serve --part launcher --dir "$dir") &
    launcher=$!
}
control() { # USER REQUEST
    as "$1" /usr/bin/python3 -c 'import socket, sys
with socket.socket(socket.AF_UNIX) as control:
    control.connect(sys.argv[1])
    control.sendall(sys.argv[2].encode() + b"\n")
    print(control.makefile().read())' "$dir/servers/control-plane.sock" "$2"
}

with_one_user() {
    install -d -o $owner d && strongroom quickstart </dev/null >/dev/null && load && certify xks first && certify console console || return
    cluster=$(cloudhsm DescribeClusters '{}' | jq -r '.Clusters[0].ClusterId')
    key=$(kms CreateKey '{}' | jq -r .KeyMetadata.KeyId) && encrypt "$key" >first.json && proxy xks && strongroom vault enable && strongroom kmip enable &&
        strongroom console enable --listen "$address:2280" --certificate private/console.crt --certificate-key private/console.key
}

stranger() {
    local command
    for command in status "host list" "iam user list" "iam show" "endpoint cors list" "vault token list"; do
        # shellcheck disable=SC2086
        refused "can't read $dir" as $member strongroom $command || return
    done
}

move() {
    strongroom stop && export STRONGROOM_SERVERS_USER=$servers && launch && strongroom up && eventually strongroom status || return
    pid_of $servers "serve --part servers" && eventually pid_of $servers "serve --part console" && load && decrypts first.json && eventually shows 8443 first && eventually shows 2280 console
}

requests() {
    control $servers 'DescribeMachine ""' | grep Name && control $servers 'Zeroize ""' | grep 'no such request' &&
        control $servers 'CallClusterApi {"Operation": "DescribeBackups", "Input": {}, "Caller": {"AccountId": "000000000001", "Arn": "", "UserId": ""}, "Origin": {"Address": "", "IsSecure": true, "Region": "../hsms"}, "RequestId": ""}' |
        grep 'region or account is not valid' && ! control root 'DescribeMachine ""' | grep Name
}

clusters() {
    CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:$(cat d/customer/admin.password) cloudhsm-cli cluster setting set --auto-join on || return
    cloudhsm CreateHsm "{\"ClusterId\": \"$cluster\", \"AvailabilityZone\": \"${AWS_REGION}b\"}" &&
        eventually eval 'cloudhsm DescribeClusters "{}" | jq -e "[.Clusters[0].Hsms[].State] == [\"ACTIVE\", \"ACTIVE\"]"' &&
        refused CloudHsmResourceNotFoundException cloudhsm DeleteCluster '{"ClusterId": "cluster-aaaaaaaaaaa"}'
}

key_store() {
    local store
    as $owner bash -c 'echo password1 >kmsuser' &&
        strongroom user create kmsuser --role crypto-user --password-file kmsuser --as admin --as-password-file d/customer/admin.password || return
    store=$(kms CreateCustomKeyStore "$(jq -n --arg id "$cluster" --rawfile ca d/customer/customerCA.crt \
        '{CustomKeyStoreName: "own", CloudHsmClusterId: $id, TrustAnchorCertificate: $ca, KeyStorePassword: "password1"}')") && kms ConnectCustomKeyStore "$store" &&
        eventually kms CreateKey "$(jq '.Origin = "AWS_CLOUDHSM"' <<<"$store")" && encrypt "$(jq -r .KeyMetadata.KeyId attempt)" >second.json && decrypts second.json
}

certificates() {
    certify xks renewed && eventually shows 8443 renewed && certify other other && proxy other && eventually shows 8443 other || return

    # The servers can change their settings, and so name any file. The owner must not hand it over.
    local secret=$dir/customer/customerCA
    cp d/console/console.json console.json && jq --arg file "$secret" '.key = $file + ".key" | .certificate = $file + ".crt"' console.json | as $servers dd of=d/console/console.json status=none &&
        strongroom up && proxy other && ! sha256sum d/lent/* | grep "$(sha256sum <"$secret.key" | cut -d ' ' -f 1)" && eventually grep -q "$secret.crt.*denied" d/console.log &&
        cat console.json >d/console/console.json && eventually shows 2280 console
}

identities() {
    local old=$AWS_ACCESS_KEY_ID
    strongroom iam access-key create --user admin >/dev/null && strongroom iam access-key delete "$old" && load && [ "$old" != "$AWS_ACCESS_KEY_ID" ] && decrypts first.json &&
        curl -sS --noproxy '*' --fail-with-body --cacert "$AWS_CA_BUNDLE" -H "X-Vault-Token: $(strongroom vault token create test --user admin)" \
            "https://$address:8200/v1/auth/token/lookup-self" && strongroom kmip client create node --user admin --out node
}

every_call() { # of the XKS proxy, Vault's API and KMIP. persons.sh tries the other APIs
    local path token sent
    cloudhsm-cli key generate-symmetric aes --label a --key-length-bytes 32 --attributes encrypt=true decrypt=true &&
        strongroom xks key-store create team --hsm-key a >xks.json && token=$(strongroom vault token create walk --user admin) || return
    for path in health keys/a/{metadata,encrypt,decrypt}; do
        curl -sSk --noproxy '*' --aws-sigv4 aws:amz:eu-central-1:kms-xks-proxy -H 'Content-Type: application/json' -d '{}' -o /dev/null \
            --user "$(jq -r '.. | objects | select(.RawSecretAccessKey) | "\(.AccessKeyId):\(.RawSecretAccessKey)"' xks.json)" "https://$address:8443/team/kms/xks/v1/$path" || return
    done
    for path in transit/{encrypt,decrypt,rewrap,sign,verify,datakey,keys,export}/a auth/token/lookup-self sys/mounts/a/tune a/data/1; do
        curl -sSk --noproxy '*' -H "X-Vault-Token: $token" -o /dev/null "https://$address:8200/v1/$path" || return
    done
    sent=$(/usr/bin/python3 "$here/call_kmip.py" "$address" node) && strongroom trail list --json >log || return
    jq -es --argjson sent "$sent" 'def names($source): map(select(.eventSource == $source).eventName) | unique | length;
        [names("xks.strongroom"), names("vault.strongroom"), (map(select(.eventType == "AwsApiCall" and (.eventName | startswith("Kmip")))) | length)] | debug == [4, 11, $sent]' log && ! grep -F "$token" log
}

pages() {
    local code
    code=$(strongroom console login --json | jq -r .url | sed 's/.*code=//') && console login/once --data-urlencode "code=$code" >/dev/null || return
    console health | has "$cluster" && console use/ca | cmp - d/client/endpoint-ca.crt && console "activity?operation=CreateHsm" | has "$cluster" || return
    as $owner bash -c "umask 077 && echo '{\"accounts\": {\"*\": {\"rotate_within_days\": 77}}}' >d/key-rules.json" && console rules | has '77 days' || return
    console cluster/login -d "id=$cluster&role=admin&user=admin" --data-urlencode "password=$(cat d/customer/admin.password)" >/dev/null &&
        console "cluster?id=$cluster&tab=users" | has crypto_user
}

monitoring() {
    curl -sS --noproxy '*' "http://$address:9224/metrics" >metrics && grep -q ^strongroom_backup_failing metrics && grep -q ^strongroom_certificate_expiry metrics &&
        grep -q '^strongroom_limit_max{limit="console-connections"} [1-9]' metrics && strongroom status --limits | has console-connections &&
        strongroom doctor && strongroom kms access show "$key" --json | jq -e '.access[0] | (.principal | endswith("/admin")) and (.permissions | index("Decrypt"))' &&
        eventually eval 'strongroom trail list --operation CreateHsm | grep CreateHsm' && eventually strongroom trail verify
}

killed() { # USER ARGUMENTS
    local before
    before=$(pid_of $servers "serve --part servers") && kill -9 "$(pid_of "$1" "$2")" && eventually eval "[ ! -e /proc/$before ] || has zombie /proc/$before/status" &&
        eventually decrypts first.json && pid_of $servers "serve --part servers"
}

without_launcher() { # the servers must never fall back to the owner
    kill "$launcher" && wait "$launcher"
    eventually refused "unit does not run" strongroom status && refused "unit does not run" strongroom up &&
        ! decrypts first.json && launch && eventually decrypts first.json
}

ended_login() { # a search must not succeed with only the public keys
    {
        echo "login --username crypto_user --role crypto-user --password $(cat d/customer/crypto_user.password)"
        eventually grep -q '"role"' answers >&2 && strongroom cluster key rotate --end-logins --as admin --as-password-file d/customer/admin.password >&2
        echo "key list"
    } | cloudhsm-cli interactive >answers
    cat answers && grep -q '"role"' answers && ! grep matched_keys answers && grep -q 'log in again' answers
}

restored() {
    strongroom backup create --out whole.backup >made 2>&1 && chown $owner whole.backup && cp -a d/ceremony d/customer/admin.password . &&
        cp -a "$(grep -oP -- '--root-key \K\S+' made)" root.key && strongroom stop || return
    rm -rf d && install -d -o $owner d && strongroom restore --ceremony ceremony --backup whole.backup --root-key root.key </dev/null &&
        strongroom store accept --as admin --as-password-file admin.password && eventually test -s d/endpoint-env && load && eventually decrypts first.json && pid_of $servers "serve --part servers" && "$here/as-servers.sh" "$dir" $servers
}

in_etcd() {
    (cd / && exec setpriv --reuid $member --regid "$(id -g $member)" --init-groups strongroom serve --part etcd-launcher --dir "$dir") &
    of_etcd=$!
    chmod -R a+rX private # a restore lends no certificates
    strongroom stop && export STRONGROOM_ETCD_USER=$member && strongroom up || return

    # The move refuses a loopback address. The suite has a network of its own.
    ip address add 192.0.2.1/32 dev lo && strongroom hsm set-address "$(basename d/hsms/hsm-*)" --address 192.0.2.1 || return
    strongroom store move --machine a </dev/null && load && eventually decrypts first.json &&
        kms CreateKey '{}' && eventually "$here/as-etcd.sh" "$dir" $member && "$here/as-servers.sh" "$dir" $servers
}

lent_key() { # as release 0.9.0 has left it
    local file copy
    file=$(echo "$dir"/clusters/*/machine/machine.key) && copy=$dir/lent/$(printf %s "$file" | sha256sum | cut -c 1-32) && strongroom stop || return
    ! grep "ended by signal" "$dir"/clusters/*/machine/etcd.log || return # an ordinary stop is not a fault
    ! pgrep -u $member -f "^etcd --data-dir $dir/" && as $owner cp "$file" "$copy" && printf %s "$file" | as $owner tee "$copy.source" && strongroom up &&
        eventually decrypts first.json && [ ! -e "$copy" ]
}

restored_to_etcd() {
    strongroom stop && rm -rf d && install -d -o $owner d &&
        strongroom restore --ceremony ceremony --backup whole.backup --root-key root.key --store etcd --address "$address" </dev/null &&
        strongroom store accept --as admin --as-password-file admin.password && eventually test -s d/endpoint-env && load && eventually decrypts first.json &&
        eventually "$here/as-etcd.sh" "$dir" $member && "$here/as-servers.sh" "$dir" $servers
}

check "a deployment of one user" with_one_user
check "another user gets a refusal instead of an empty list" stranger
check "its servers get their own user" move
check "they can open only their own files" "$here/as-servers.sh" "$dir" $servers "$work"/private/*
check "the control plane answers only their requests, and only to them" requests
check "the CloudHSM API" clusters
check "a custom key store" key_store
check "renewed and new certificates" certificates
check "users, tokens and KMIP clients" identities
check "each call of these servers is logged" every_call
check "the console" pages
check "metrics, doctor and the trail" monitoring
check "killed servers return" killed $servers "serve --part servers"
check "a killed control plane returns with new servers" killed $owner serve
check "the servers wait for their launcher" without_launcher
check "an ended login lists no keys" ended_login
check "all new files are closed too" "$here/as-servers.sh" "$dir" $servers
check "a backup is restored" restored
check "the records move to an etcd with its own user" in_etcd
check "the servers lose the key that an earlier release has lent them" lent_key
check "a backup is restored into such an etcd" restored_to_etcd
[ "$failed" = 0 ] || strongroom logs --hsm servers --lines 40
finish
