#!/usr/bin/env bash
# old.sh REPOSITORY DOTNET DIR: on Debian 11, with glibc 2.31 and OpenSSL 1.1.1, a program uses keys of a cluster that runs elsewhere.
set -uo pipefail
. "$1/tests/system/debian/check.sh"
cp -r "$3/client" /tmp/client
. "$3/env"
export STRONGROOM_PKCS11_MODULE=/usr/lib/strongroom/libstrongroom_pkcs11.so
token() { pkcs11-tool --module "$STRONGROOM_PKCS11_MODULE" --login --pin "$STRONGROOM_PIN" "$@"; }
cd /tmp
check "the package of the library is installed" dpkg -i "$1"/artifacts/packages/strongroom-pkcs11_*.deb
check "this is OpenSSL 1.1.1" eval 'openssl version | grep "1\.1\.1"'
check "a key is made" token --keypairgen --key-type rsa:2048 --label old --id 0d
check "it signs" eval 'echo data >data && token --sign --mechanism SHA256-RSA-PKCS --id 0d --input-file data --output-file signature'
check "OpenSSL 1.1.1 verifies" eval 'token --read-object --type pubkey --id 0d --output-file key.der && openssl rsa -pubin -inform DER -in key.der -out key.pem && openssl dgst -sha256 -verify key.pem -signature signature data'
finish
