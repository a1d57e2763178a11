#!/usr/bin/env bash
# fips.sh REPOSITORY, on Debian 13: a cluster in FIPS mode uses OpenSSL's FIPS provider, and libcrypto computes ML-DSA and ML-KEM.
set -uo pipefail
repository=$1
. "$repository/tests/system/debian/check.sh"
. "$repository/tests/system/expect.sh"
export STORY_OUTPUT=/tmp/said
PATH=$repository/artifacts/strongroom:$PATH
dir=/tmp/deployment module=/tmp/fips.so config=/tmp/fipsmodule.cnf
fips=(--fips-module "$module" --fips-config "$config")

says() { # says TEXT COMMAND…: the command's output contains the text
    local output
    output=$("${@:2}" 2>&1)
    [[ $output == *"$1"* ]] || { echo "$output"; return 1; }
}
token() { pkcs11-tool --module "$STRONGROOM_PKCS11_MODULE" --login --pin "$STRONGROOM_PIN" "$@"; }
install_module() { cp /usr/lib/*/ossl-modules/fips.so "$module" && openssl fipsinstall -quiet -pedantic -module "$module" -out "$config"; }

use_module() {
    sed -i "1s|{|{ \"fips\": { \"module\": \"$module\", \"config\": \"$config\", \"certificate\": 1234 },|" "$dir/hsms/$hsm/hsm.json" &&
        strongroom hsm restart --dir "$dir" "$hsm"
}

signs() { # signs ID TYPE MECHANISM: OpenSSL verifies the signature of a new key
    token --keypairgen --key-type "$2" --label "key$1" --id "$1" && token --read-object --type pubkey --id "$1" --output-file public.der &&
        token --sign --mechanism "$3" --signature-format openssl --id "$1" --input-file data --output-file signature &&
        openssl dgst -sha256 -verify public.der -signature signature data
}

both_use_the_module() { [ "$(cloudhsm-cli cluster hsm-info | grep -c '"name": "OpenSSL FIPS Provider"')" = 2 ]; }

second_hsm_inherits_the_module() {
    strongroom hsm create --dir "$dir" --as-password-file "$dir/customer/admin.password" &&
        eventually both_use_the_module &&
        for certificate in "$dir"/hsms/*/owner-hardware.crt; do openssl x509 -in "$certificate" -noout -subject; done | grep 'FIPS module OpenSSL FIPS Provider 3.*certificate 1234'
}

known_answers() {
    PATH=$DOTNET_ROOT:$PATH DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 STRONGROOM_FIPS_MODULE=$module STRONGROOM_FIPS_CONFIG=$config DOTNET_TieredPGO=0 \
        STRONGROOM_SYSTEM_TESTS=1 "$repository/artifacts/bin/Strongroom.EndToEnd.Tests/release/Strongroom.EndToEnd.Tests" -noColor -failSkips -namespace '*.Acvp'
}

mechanisms() {
    PATH=$DOTNET_ROOT:$PATH DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 STRONGROOM_FIPS_MODULE=$module STRONGROOM_FIPS_CONFIG=$config DOTNET_TieredPGO=0 \
        STRONGROOM_SYSTEM_TESTS=1 "$repository/artifacts/bin/Strongroom.Hsm.Tests/release/Strongroom.Hsm.Tests" -noColor -noLogo -namespace '*.Mechanisms' >said
    local status=$?
    # The tests of algorithms that are not approved skip themselves here, and run in the suite Hsm. Any other skipped test is a failure.
    grep -v 'SKIP\|does not compute\|Total: ' said && grep -q "Skipped: $(grep -c 'does not compute' said)," said &&
        grep -q 'does not compute' said && return $status
}

servers_use_the_module() { grep -lF "$module" /proc/[0-9]*/maps 2>/dev/null | sed 's/maps$/cmdline/' | xargs grep -qa 'serve.--dir'; }

damaged_module_is_refused() {
    strongroom stop --dir "$dir" && printf x >>"$module" || return 1
    says "does not load" env -i DOTNET_ROOT="$DOTNET_ROOT" DOTNET_EnableDiagnostics=0 GLIBC_TUNABLES=glibc.malloc.tcache_count=0 \
        "$(command -v strongroom-hsm)" run --state "$dir/hsms/$hsm"
}

compgen -G "/usr/lib/*/ossl-modules/fips.so" >/dev/null || { echo "skipped: this root has no openssl-provider-fips"; exit 77; }
cd /tmp && echo data >data || exit 1
check "openssl fipsinstall" install_module
check "quickstart in FIPS mode" strongroom quickstart --dir "$dir" --mode FIPS
. "$dir/env" || exit 1
hsm=$(basename "$dir"/hsms/hsm-*)
check "without the module, fips-state is 0" eventually says '"fips-state": "0 ' cloudhsm-cli cluster hsm-info
check "an existing HSM starts with the module" use_module
check "fips-state is 2" eventually says '"fips-state": "2 ' cloudhsm-cli cluster hsm-info
check "hsm-info names the certificate" eventually says '"certificate": 1234' cloudhsm-cli cluster hsm-info
check "the audit log names the module" grep -rqa "OpenSSL FIPS Provider 3" "$dir/hsms/$hsm/audit"
check "ECDSA" signs 11 EC:prime256v1 ECDSA-SHA256
check "RSA" signs 12 RSA:2048 SHA256-RSA-PKCS
check "SHA-1 does not sign" says CKR_MECHANISM_INVALID token --sign --mechanism SHA1-RSA-PKCS --id 12 --input-file data --output-file signature
check "the known answers of ACVP are right" known_answers
check "all tests of mechanisms pass with the module" mechanisms
check "the servers use the module" eventually servers_use_the_module
check "the KMS serves with it" eventually strongroom ready --dir "$dir"
check "a second HSM uses the module from its creation, and its hardware certificate names it" second_hsm_inherits_the_module
check "a backup is written and verified" strongroom backup create --dir "$dir"
check "a cluster that is not in FIPS mode is refused" says "only for clusters in FIPS mode" strongroom cluster create --dir /tmp/other --ceremony "$dir/ceremony" "${fips[@]}"
strongroom stop --dir /tmp/other
check "a damaged module is refused" damaged_module_is_refused
finish
