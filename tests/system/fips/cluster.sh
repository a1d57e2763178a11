#!/usr/bin/env bash
# A cluster in FIPS mode gets Debian 13's module, requires it, and is restored. Needs root, and tests/system/fips/install-module.
set -uo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source=tests/system/debian/check.sh
. "$here/../debian/check.sh"
# shellcheck source=tests/system/expect.sh
. "$here/../expect.sh"
PATH=$here/../../../artifacts/strongroom:$PATH
cd "$(mktemp -d)" || exit 1
work=$PWD
export STRONGROOM_DIR=$work/d
clean_up() {
    local dir
    for dir in "$work"/{d,restored,waived}; do strongroom stop --dir "$dir" >/dev/null 2>&1; done
    [ -z "${minio:-}" ] || kill "$minio"
    rm -rf "$work"
}
trap clean_up EXIT
exec </dev/null
cp "$here"/../../../artifacts/fips/fips.{so,cnf} .
fips=(--fips-module "$work/fips.so" --fips-config "$work/fips.cnf")
admin=(--as admin --as-password-file "$work/d/customer/admin.password")

says() { "${@:2}" >said 2>&1; grep -qE -- "$1" said || { cat said && false; }; } # PATTERN COMMAND…
token() { pkcs11-tool --module "$STRONGROOM_PKCS11_MODULE" --login --pin "$STRONGROOM_PIN" "$@"; }
as_admin() { CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:$(cat d/customer/admin.password) cloudhsm-cli "$@"; }
setting() { as_admin cluster setting set "$@"; }
restart() { strongroom hsm restart "$hsm"; }
in_dir() { (STRONGROOM_DIR=$work/$1 && . "$1/env" && "${@:2}"); } # DIR COMMAND…

sign() { /usr/bin/python3 -B "$here/clients.py" sign "$@"; } # LABEL MECHANISM FILE
sign_rsa() { sign signer CKM_RSA_PKCS "$1.info"; }
sign_ec() { sign older CKM_ECDSA "$1"; }
provider() { OPENSSL_MODULES=$here/../../../artifacts/strongroom/providers openssl dgst -provider cloudhsm -provider default "$1" -sign signer.key -out signature data; }
kms_sign() { aws kms sign --key-id "$edwards" --signing-algorithm "$1" --message-type "$2" --message fileb://sha512; }

prepare() {
    echo data >data
    for hash in sha1 sha256 sha512; do openssl dgst -$hash -binary data >$hash; done
    { printf '\x30\x21\x30\x09\x06\x05\x2b\x0e\x03\x02\x1a\x05\x00\x04\x14' && cat sha1; } >sha1.info
    { printf '\x30\x31\x30\x0d\x06\x09\x60\x86\x48\x01\x65\x03\x04\x02\x01\x05\x00\x04\x20' && cat sha256; } >sha256.info
    token --keypairgen --key-type EC:prime256v1 --label older --id 11 && token --keypairgen --key-type RSA:2048 --label signer --id 12 &&
        cloudhsm-cli key generate-file --encoding cloudhsm-reference-pem --path signer.key --filter attr.label=signer attr.class=private-key &&
        edwards=$(aws kms create-key --key-spec ECC_NIST_EDWARDS25519 --key-usage SIGN_VERIFY --query KeyMetadata.KeyId --output text) &&
        strongroom vault enable && strongroom kmip enable && strongroom kmip client create db --user admin --out kmip --json >kmip.json &&
        vault_token=$(strongroom vault token create test --user admin --json | jq -r .token)
}

only_approved_hashes_sign() {
    sign_rsa sha256 && sign_ec sha256 && provider -sha256 && kms_sign ED25519_SHA_512 RAW &&
        refused CKR_DATA_INVALID sign_rsa sha1 && refused CKR_DATA_INVALID sign_ec sha1 && refused 'CKR_DATA_INVALID|FIPS mode' provider -sha1 &&
        refused 'UnsupportedOperationException.*FIPS mode' kms_sign ED25519_PH_SHA_512 DIGEST
}

earlier_rules_apply_without_the_setting() {
    setting --strict-fips off && sign_rsa sha1 && sign_ec sha1 && kms_sign ED25519_PH_SHA_512 DIGEST &&
        says 'strict-fips is off' strongroom doctor && strongroom evidence create --out lenient "${admin[@]}" >/dev/null
    grep -rq 'strict-fips is off. So the cluster signs SHA-1' lenient && setting --strict-fips on && refused CKR_DATA_INVALID sign_rsa sha1
}

# KMIP then refuses the missing client certificate, so the exit status of s_client says nothing.
connects() { [[ $(timeout 60 openssl s_client -connect "$1" -ciphersuites "$2" -groups "$3" 2>&1) == *"Cipher is $2"* ]]; }
tls_is_approved() {
    local host=${AWS_ENDPOINT_URL#https://} place
    for place in "$(jq -r .address "d/hsms/$hsm/hsm.json"):2223" "$host" "${host%:*}":{8200,5696}; do
        connects "$place" TLS_AES_256_GCM_SHA384 X25519:P-256 && ! connects "$place" TLS_CHACHA20_POLY1305_SHA256 P-256 &&
            ! connects "$place" TLS_AES_256_GCM_SHA384 X25519 || { echo "$place" && return 1; }
    done
}

has_module() { grep -qF "$work/fips.so" "/proc/$(pgrep -f -- "$1 $STRONGROOM_DIR\$")/maps"; }
all_use_the_module() {
    strongroom fips enable "${fips[@]}" && says 'does not use its FIPS module yet' strongroom doctor && restart &&
        eventually says '"fips-state": "2 ' cloudhsm-cli cluster hsm-info && eventually has_module 'serve --dir' && eventually has_module 'console run --dir' &&
        eventually strongroom ready && says 'does not require a FIPS provider' strongroom doctor
}

servers_work() {
    local host login
    host=$(jq -r .host kmip.json)
    eventually aws kms generate-random --number-of-bytes 8 && /usr/bin/python3 -B "$here/clients.py" aws &&
        /usr/bin/python3 -B "$here/clients.py" vault "https://$host:8200" "$vault_token" && /usr/bin/python3 -B "$here/clients.py" kmip "$host" 5696 kmip &&
        login=$(strongroom console login --json | jq -r .url) &&
        curl -sSf -c cookies -o /dev/null -H "Origin: ${login%%/login/*}" -d "${login#*\?}" "${login%%\?*}"
}

in_s3() { AWS_ACCESS_KEY_ID=root AWS_SECRET_ACCESS_KEY=root-secret aws --endpoint-url https://127.0.0.9:9000 --ca-bundle s3/certs/public.crt s3 "$@"; }
servers_write_to_s3() {
    mkdir -p s3/{certs,data} && printf '[default]\naws_access_key_id = root\naws_secret_access_key = root-secret\n' >s3/credentials &&
        openssl req -x509 -newkey rsa:2048 -noenc -subj /CN=s3 -addext subjectAltName=IP:127.0.0.9 -keyout s3/certs/private.key -out s3/certs/public.crt 2>/dev/null || return
    MINIO_ROOT_USER=root MINIO_ROOT_PASSWORD=root-secret MINIO_UPDATE=off MINIO_BROWSER=off minio server --address 127.0.0.9:9000 --certs-dir s3/certs s3/data >s3/log 2>&1 &
    minio=$!
    eventually in_s3 mb s3://vault && strongroom backup repository set s3://vault/site --s3-endpoint https://127.0.0.9:9000 --s3-ca s3/certs/public.crt \
        --s3-credentials s3/credentials --region-key s3/region.key && eventually in_s3 ls --recursive s3://vault/site/logs
}

larger_curves_are_migrated() {
    for curve in P-384 P-521; do openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:$curve -out $curve.pem; done
    strongroom migrate files P-384.pem P-521.pem
}

dry_run_finds_a_refused_curve() {
    openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:secp256k1 -out koblitz.pem &&
        refused 'failed: 1' strongroom migrate files koblitz.pem --dry-run
}

attested() { cloudhsm-cli key attest --filter "attr.label=$1" attr.class=private-key --path "$1" >/dev/null && grep -rq "\"fips-provider\": $2" "$1"; }
attestations_state_the_time_of_the_key() { token --keypairgen --key-type EC:prime256v1 --label newer --id 13 && attested older false && attested newer true; }

# BouncyCastle computes ML-DSA if libcrypto is older than 3.5.
attestation_of_ml_dsa_is_true() {
    local expected=true
    if openssl version | grep -q 'Library: OpenSSL 3\.[0-4]\.'; then expected=false; fi
    cloudhsm-cli key generate-asymmetric-pair ml-dsa --mldsa-algorithm ML-DSA-44 --public-label quantum --private-label quantum >/dev/null && attested quantum $expected
}

evidence_names_each_run() {
    strongroom evidence create --out evidence "${admin[@]}" >/dev/null
    grep -rq "$hsm ran without a FIPS provider" evidence && grep -rq "$hsm ran with OpenSSL FIPS Provider 3" evidence
}

# An update replaces the file, so the running HSM keeps the old one.
changed_module_is_noticed() {
    mv fips.so good.so && { cat good.so && echo; } >fips.so && refused 'would fail at its next start.*does not load' strongroom status &&
        refused 'is not restarted' restart && refused 'Nothing was changed' strongroom fips enable "${fips[@]}" && sign_rsa sha256
    local status=$?
    mv good.so fips.so
    return $status
}

uses_present_file() { has_module "$1" && ! grep -qF 'fips.so (deleted)' "/proc/$(pgrep -f -- "$1 $STRONGROOM_DIR\$")/maps"; }
update_reaches_all_processes() {
    cp fips.so new.so && mv new.so fips.so && echo >>fips.cnf && says 'still uses an earlier FIPS module' strongroom doctor &&
        eventually uses_present_file 'serve --dir' && eventually uses_present_file 'console run --dir' && restart && says 'passes its self-tests' strongroom doctor
}

hsm_without_module_is_refused() {
    local settings=d/hsms/$hsm/hsm.json
    cp "$settings" kept.json && jq 'del(.fips)' kept.json >"$settings" && refused 'requires a FIPS provider' restart && strongroom stop &&
        ! strongroom up && eventually says 'the cluster requires a FIPS provider' strongroom status
    local status=$?
    cp kept.json "$settings" && strongroom stop && strongroom up && return $status
}

repeated_addition_keeps_to_its_options() {
    refused 'password' strongroom hsm create --as admin --as-password-file data &&
        refused 'waits to be admitted' strongroom hsm create &&
        refused 'already exists without this FIPS provider' strongroom hsm create "${admin[@]}" "${fips[@]}" --fips-certificate 5000 &&
        strongroom hsm create "${admin[@]}" "${fips[@]}"
}

api_creates_a_cluster_that_requires_it() {
    local cluster
    cluster=$(aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS --subnet-ids subnet-0000000a --query Cluster.ClusterId --output text) &&
        eventually aws cloudhsmv2 create-hsm --cluster-id "$cluster" --availability-zone "${AWS_REGION}a" && eventually is_required_in "$cluster"
}
is_required_in() { { strongroom status --json || true; } | jq -e --arg cluster "$1" '.hsms[] | select(.cluster == $cluster) | .counters.strongroom_fips_provider_required == 1'; }

restore() { strongroom restore --dir "$work/$1" --backup backup --root-key "d/hsms/$hsm/root.key" --ceremony d/ceremony --without-kms "${admin[@]}" "${@:2}"; }
restore_keeps_the_requirement() {
    refused 'requires a FIPS provider.*--waive-fips-provider' restore restored &&
        refused 'already exists without this FIPS provider' restore restored "${fips[@]}" && strongroom fips enable --dir "$work/restored" "${fips[@]}" &&
        strongroom hsm restart --dir "$work/restored" "$(basename restored/hsms/hsm-*)"
    grep -q 'already exists' refusal && strongroom store accept --dir "$work/restored" "${admin[@]}" && eventually says '"fips-state": "2 ' in_dir restored cloudhsm-cli cluster hsm-info &&
        says '"require-fips-provider": "on"' in_dir restored as_admin cluster setting list
}
admins_waive_it() {
    restore waived --waive-fips-provider && says '"require-fips-provider": "off"' in_dir waived as_admin cluster setting list &&
        grep -rqa 'require-fips-provider=off' waived/hsms/*/audit
}

mechanisms() {
    STRONGROOM_FIPS_MODULE=$work/fips.so STRONGROOM_FIPS_CONFIG=$work/fips.cnf DOTNET_TieredPGO=0 \
        STRONGROOM_SYSTEM_TESTS=1 "$here/../../../artifacts/bin/Strongroom.Hsm.Tests/release/Strongroom.Hsm.Tests" -noColor -noLogo -namespace '*.Mechanisms' >said
    local status=$?
    # The tests of algorithms that are not approved skip themselves here, and run in the suite Hsm. Any other skipped test is a failure.
    grep -v 'SKIP\|does not compute\|Total: ' said && grep -q "Skipped: $(grep -c 'does not compute' said)," said &&
        grep -q 'does not compute' said && return $status
}

check "all tests of mechanisms pass with the module" mechanisms
check "quickstart in FIPS mode" strongroom quickstart --mode FIPS
# shellcheck source=/dev/null
. d/env || exit 1
hsm=$(basename d/hsms/hsm-*)
check "keys and servers are prepared" prepare
check "only approved hashes are signed" only_approved_hashes_sign
check "without strict-fips the earlier rules apply, and doctor and the evidence say so" earlier_rules_apply_without_the_setting
check "TLS is approved without a module" eventually tls_is_approved
check "the requirement needs a module in each HSM" eventually refused 'has no FIPS provider' setting --require-fips-provider on
check "the HSM, the servers and the console use the module" all_use_the_module
check "TLS is approved with the module" eventually tls_is_approved
check "the servers work with the module" servers_work
check "the servers write to S3 with the module" servers_write_to_s3
check "keys on larger curves are migrated" larger_curves_are_migrated
check "a dry run fails for a curve that FIPS mode refuses" dry_run_finds_a_refused_curve
check "admins require the module" eventually setting --require-fips-provider on
check "an attestation says whether the module generated the key" attestations_state_the_time_of_the_key
check "and whether it computes ML-DSA" attestation_of_ml_dsa_is_true
check "the evidence names the module of each run" evidence_names_each_run
check "doctor and restart try a changed module" changed_module_is_noticed
check "an update of the module reaches all processes" update_reaches_all_processes
check "an HSM without the module is refused" hsm_without_module_is_refused
check "a backup is written" strongroom backup create --out "$work/backup"
check "a restore keeps the requirement" restore_keeps_the_requirement
check "admins can waive it" admins_waive_it
check "a repeated addition of an HSM does not drop its options" repeated_addition_keeps_to_its_options
check "the CloudHSM API creates a cluster that requires the module" api_creates_a_cluster_that_requires_it
finish
