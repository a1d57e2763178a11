#!/usr/bin/env bash
# arm64-client.sh REPOSITORY DOTNET DIR: programs for arm64 use the cluster of DIR through the library, the engine and the provider for arm64.
set -uo pipefail
. "$1/tests/system/debian/check.sh"
. "$3/env"
cd /tmp || exit 1
echo data >data

token() { qemu-aarch64-static /usr/bin/pkcs11-tool --module /usr/lib/strongroom/libstrongroom_pkcs11.so --login --pin "$STRONGROOM_PIN" --id 64 "$@"; }
openssl() { qemu-aarch64-static /usr/bin/openssl "$@"; }
verified() { openssl dgst -sha256 -verify public.pem -signature signature data && rm signature; }

new_key() {
    token --keypairgen --key-type EC:prime256v1 --label arm64 &&
        "$1/artifacts/strongroom/cloudhsm-cli" key generate-file --encoding pem --path public.pem --filter attr.label=arm64 attr.class=public-key &&
        "$1/artifacts/strongroom/cloudhsm-cli" key generate-file --encoding reference-pem --path key.pem --filter attr.label=arm64 attr.class=private-key
}

check "the package of the library is installed" dpkg -i "$1"/artifacts/packages/arm64/strongroom-pkcs11_*_arm64.deb
check "a key is made" new_key "$1"
check "pkcs11-tool signs" eval 'token --sign --mechanism ECDSA-SHA256 --signature-format openssl --input-file data --output-file signature && verified'
check "the engine signs" eval 'openssl dgst -engine cloudhsm -sha256 -sign key.pem -out signature data && verified'
check "the provider signs" eval 'openssl dgst -provider cloudhsm -provider default -sha256 -sign key.pem -out signature data && verified'
finish
