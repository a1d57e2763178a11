#!/usr/bin/env bash
# ksp.sh DIR: tests the key storage provider, and the PKCS#11 DLL from .NET, under Wine.
# DIR is a running quickstart deployment. This script makes it require client certificates, adds an HSM and kills one.
set -uo pipefail
root=$(readlink -f "$(dirname "$0")/../../..")
. "$root/tests/system/debian/check.sh"
dir=$(readlink -f "$1") built=$root/native/build/windows program=$root/artifacts/windows-program
# shellcheck source=/dev/null
. "$dir/env"
password=$dir/customer/admin.password
work=$(mktemp -d) && cd "$work" || exit 1
trap 'rm -rf "$work"' EXIT

build() {
    "$root/packaging/windows-openssl" && make -s "-j$(nproc)" -C "$root/native" -f windows.mk ksp-tests &&
        dotnet publish "$root/tests/system/windows/Strongroom.Windows.Program" -r win-x64 --self-contained -v quiet --disable-build-servers \
            -p:RunAnalyzers=false "-p:ArtifactsPath=$program" -o "$program/out"
}

copy_programs() { cp "$built"/{cloudhsm_{ksp,pkcs11}.dll,{register-ksp,set_cloudhsm_credentials}.exe,ksp/*.exe} . && cp "$built/ksp/ncrypt.dll" "$program/out"; }
exports() { x86_64-w64-mingw32-objdump -p cloudhsm_ksp.dll | sed -n '/^\[Ordinal\/Name Pointer/,/^$/s/^\s*\[ .* //p'; }
as_admin() { CLOUDHSM_ROLE=admin CLOUDHSM_PIN="admin:$(<"$password")" cloudhsm-cli "$@" >/dev/null; }
certify() { openssl req -x509 -newkey ec -pkeyopt group:P-256 -noenc -subj "/CN=$1" -keyout "$1.key" -out "$1.crt" "${@:2}"; }
public_key() { cloudhsm-cli key generate-file --encoding pem --path "$1.pem" --filter "attr.label=$1" attr.class=public-key >/dev/null; }
encrypt() { openssl pkeyutl -encrypt -pubin -inkey cli.pem -in message -out "$@"; }
configuration() { python3 -c 'import json, sys; print(json.dumps(json.load(sys.stdin) | json.loads(sys.argv[1])))' "$1" <"$STRONGROOM_PKCS11_CONFIG"; }

require_certificates() {
    configuration '{"retry_seconds": 1}' >anonymous.json &&
        certify ca && certify client -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE &&
        as_admin cluster mtls register-trust-anchor --path ca.crt &&
        configure-cli --client-cert-hsm-tls-file "$work/client.crt" --client-key-hsm-tls-file "$work/client.key" &&
        as_admin cluster mtls set-enforcement --level cluster
}

prepare_keys() {
    local bits oaep=(-pkeyopt rsa_padding_mode:oaep -pkeyopt rsa_oaep_md:sha256)
    for bits in 256 384 521; do
        openssl genpkey -algorithm EC -pkeyopt "group:P-$bits" | tee "peer$bits.key" | openssl pkey -pubout -outform DER -out "peer$bits.der" || return
    done
    echo "a message" >message &&
        cloudhsm-cli key generate-asymmetric-pair rsa --{public,private}-label=cli --modulus-size-bits 2048 --public-exponent 65537 \
            --private-attributes sign=true decrypt=true >/dev/null &&
        cloudhsm-cli key generate-asymmetric-pair ec --{public,private}-label=cli-ec --curve secp256r1 --private-attributes sign=true derive=true >/dev/null &&
        public_key cli && encrypt cli.pkcs1 && encrypt cli.oaep "${oaep[@]}" && encrypt cli.labelled "${oaep[@]}" -pkeyopt rsa_oaep_label:ab
}

# The PKCS#11 DLL connects before the provider, so the log names its HSM first.
kill_hsm_in_use() {
    local hsm
    hsm=$(grep -m 1 -oP 'connected to \K\S+' client.log) &&
        kill -KILL "$(grep -lsz "$dir/hsm[s]/$hsm" /proc/[0-9]*/cmdline | cut -d / -f 3)" # the brackets keep grep from finding itself
    touch killed
}

run_program() {
    local line
    configuration "{\"log\": {\"file\": \"$work/client.log\", \"level\": \"debug\"}}" >logging.json
    STRONGROOM_PKCS11_CONFIG=$work/logging.json "$root/tests/system/windows/wine" env WINEDLLOVERRIDES=ncrypt=n wine "$program/out/Strongroom.Windows.Program.exe" |
        while read -r line; do
            echo "${line%$'\r'}"
            [[ $line != "all threads are signing"* ]] || kill_hsm_in_use
        done
}

verifies_request() { public_key "$1" && openssl req -in "$1.csr" -verify -noout 2>&1 | grep 'verify OK' && openssl req -in "$1.csr" -noout -pubkey | diff -wB - "$1.pem"; }
verifies_pss() { openssl dgst "-$2" -verify "$1.pem" -sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:digest -signature "$1.$2.Pss" message; }
shared_secret() { public_key "$1" && openssl pkeyutl -derive -inkey "peer$2.key" -peerkey "$1.pem"; }
agrees() { shared_secret cli-ec 256 | cmp - cli-ec.secret; }

derives_the_same() { # BITS
    local hex
    shared_secret "ecdh$1" "$1" >secret && hex=$(basenc --base16 -w 0 secret) || return
    {
        cat secret
        openssl sha256 -binary secret
        printf end | cat message secret - | openssl sha384 -binary
        openssl sha256 -binary -hmac key secret
        openssl sha256 -binary -mac HMAC -macopt "hexkey:$hex" secret
        openssl kdf -binary -keylen 48 -kdfopt digest:MD5-SHA1 -kdfopt "hexsecret:$hex" -kdfopt seed:label -kdfopt "hexseed:$(printf %0128d 0)" TLS1-PRF
    } | cmp - "ecdh$1.derived"
}

check "the programs are built" build
check "the programs are copied" copy_programs
check "the cluster requires client certificates" require_certificates
check "keys and ciphertexts are prepared" prepare_keys
check "a user is created" as_admin user create --username windows --role crypto-user --password first-password
[ "$failed" -eq 0 ] || finish || exit
check "the provider exports one function" test "$(exports)" = GetKeyStorageInterface

# The tests under Wine count themselves.
CLOUDHSM_PIN=windows:first-password "$root/tests/system/windows/wine" "$root/tests/system/windows/ksp-in-wine.sh" || check "the tools and the table" false
check "a second HSM joins" strongroom hsm create --dir "$dir" --as admin --as-password-file "$password" </dev/null
run_program || check "the .NET program" false
check "the PKCS#11 DLL has changed to the other HSM" grep "changing from" client.log

for key in rsa ecdsa{256,384,521}; do check "OpenSSL verifies the request of $key" verifies_request "$key"; done
for hash in SHA{1,256,384,512}; do
    check "OpenSSL verifies PKCS#1 with $hash" openssl dgst "-$hash" -verify rsa.pem -signature "rsa.$hash.Pkcs1" message
    check "OpenSSL verifies PSS with $hash" verifies_pss rsa "$hash"
done
for bits in 256 384 521; do check "OpenSSL derives the same keys on P-$bits" derives_the_same "$bits"; done
check "OpenSSL verifies Pkcs11Interop's signature" verifies_pss cli SHA256
check "OpenSSL derives Pkcs11Interop's secret" agrees
finish
