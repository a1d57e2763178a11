#!/usr/bin/env bash
# programs.sh REPOSITORY, on Debian 13 with OpenSSL 3.5: the main job of a user, then the tests of everything that calls libcrypto.
set -uo pipefail
repository=$1
. "$repository/tests/system/debian/check.sh"

build() {
    mkdir /tmp/build && tar c -C "$repository" --exclude=native/build VERSION native | tar x -C /tmp/build && make -s -j2 -C /tmp/build/native &&
        cp -r "$repository/artifacts/strongroom" /tmp/strongroom &&
        cp /tmp/build/native/build/libstrongroom_pkcs11.so /tmp/strongroom/ && cp /tmp/build/native/build/cloudhsm.so /tmp/strongroom/engines/ &&
        cp /tmp/build/native/build/provider/cloudhsm.so /tmp/strongroom/providers/
}

token() { pkcs11-tool --module "$STRONGROOM_PKCS11_MODULE" --login --pin "$STRONGROOM_PIN" "$@"; }

ec_key() {
    echo data >data
    token --keypairgen --key-type EC:prime256v1 --label ec --id 01 && token --read-object --type pubkey --id 01 --output-file ec.der &&
        token --sign --mechanism ECDSA-SHA256 --signature-format openssl --id 01 --input-file data --output-file signature &&
        openssl dgst -sha256 -verify ec.der -signature signature data
}

rsa_decryption() {
    token --keypairgen --key-type RSA:2048 --label rsa --id 02 && token --read-object --type pubkey --id 02 --output-file rsa.der &&
        openssl pkeyutl -encrypt -pubin -inkey rsa.der -in data -out good &&
        token --decrypt --mechanism RSA-PKCS --id 02 --input-file good --output-file decrypted && cmp data decrypted || return 1
    # A number below every modulus, but no PKCS#1 padding: OpenSSL 3.2 and later would decrypt it to made-up bytes.
    { printf '\0\1'; head -c 254 /dev/zero; } >block
    openssl pkeyutl -encrypt -pubin -inkey rsa.der -pkeyopt rsa_padding_mode:none -in block -out wrong || return 1
    ! token --decrypt --mechanism RSA-PKCS --id 02 --input-file wrong --output-file made-up
}

xunit() { STRONGROOM_SYSTEM_TESTS=1 "$repository/artifacts/bin/$1/release/$1" -noColor -failSkips "${@:2}"; }

cd /tmp || exit 1
openssl version
check "the PKCS#11 library, the engine and the provider are built" build
check "quickstart: an HSM, a key, a verified signature" /tmp/strongroom/strongroom quickstart --dir /tmp/deployment
. /tmp/deployment/env || exit 1
check "an EC key signs, and OpenSSL reads its public half" ec_key
check "PKCS#1 decryption works, and refuses wrong padding" rsa_decryption
check "strongroom stop" /tmp/strongroom/strongroom stop --dir /tmp/deployment
check "Strongroom.Crypto.Tests" xunit Strongroom.Crypto.Tests
check "the limit on failed decryptions, and unwrapping without an oracle" xunit Strongroom.Hsm.Tests -class '*Oracle*' -class '*Rsa*'
finish
