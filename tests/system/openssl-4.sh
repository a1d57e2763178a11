#!/usr/bin/env bash
# openssl-4.sh PROGRAMS PREFIX: builds and runs with the OpenSSL 4 in PREFIX. Run it with: ./test openssl-4
# It hides OpenSSL 3, so it needs a mount namespace of its own.
set -uo pipefail
root=$(readlink -f "$(dirname "$0")/../..") programs=$(readlink -f "$1") prefix=$(readlink -f "$2")
. "$root/tests/system/debian/check.sh"
[ "$(readlink /proc/self/ns/mnt)" != "$(readlink /proc/$PPID/ns/mnt)" ] || { echo "FAIL Run this script with unshare --mount." && exit 1; }
work=$(mktemp -d) && cd "$work" || exit 1
trap '"$programs/strongroom" stop --dir "$work/cluster" >/dev/null; rm -rf "$work"' EXIT

build() {
    STRONGROOM_WARNINGS_AS_ERRORS=1 make -s -j2 -C "$root/native" CFLAGS=-O1 "OPENSSL_ROOT=$prefix" "OUT=$work/built" &&
        [ ! -e built/cloudhsm.so ] && readelf --dynamic built/provider/cloudhsm.so | grep -F libcrypto.so.4
}

# quickstart runs these tools of the system, which need OpenSSL 3.
keep_tools() {
    local name tool
    ldd "$(command -v openssl)" | awk '/lib(crypto|ssl)/ { print $3 }' | xargs cp -t for-tools || return
    for name in pkcs11-tool aws; do
        tool=$(command -v $name) || continue
        printf '#!/bin/sh\nLD_LIBRARY_PATH="%s" exec "%s" "$@"\n' "$work/for-tools" "$tool" | install /dev/stdin bin/$name || return
    done
}

# The HSM starts without variables, so only the loader's cache can lead it to OpenSSL 4.
replace_openssl() {
    local file
    mkdir bin lib for-tools && keep_tools || return
    cp "$prefix"/lib/lib{crypto,ssl}.so.4 lib && ln -s "$prefix/bin/openssl" bin && PATH=$work/bin:$PATH || return
    ldconfig -X -C "$work/cache" "$work/lib" && mount --bind cache /etc/ld.so.cache || return
    for file in $(ldconfig -p | awk '$1 ~ /^lib(crypto|ssl)\.so\.[13]/ { print $NF }'); do mount --bind /dev/null "$file" || return; done
    openssl version | grep 'Library: OpenSSL 4\.'
}

crypto_tests() {
    LD_DEBUG=files LD_DEBUG_OUTPUT=$work/loaded "$root/artifacts/bin/Strongroom.Crypto.Tests/release/Strongroom.Crypto.Tests" -noColor &&
        [ "$(sed -n 's|.*calling init: .*/libcrypto|libcrypto|p' loaded.* | sort -u)" = libcrypto.so.4 ]
}

# shellcheck source=/dev/null
start_cluster() { "$programs/strongroom" quickstart --dir cluster && . cluster/env; }

hsm_has_openssl_4() {
    local hsm
    hsm=$(pgrep -f "strongroom-hsm .*$work/cluster") &&
        [ "$(grep -oE 'lib(crypto|ssl)\.so.*' "/proc/$hsm/maps" | sort -u | xargs)" = "libcrypto.so.4 libssl.so.4" ]
}

sign() { # FOLDER-OF-THE-PROVIDER KEY
    local provider=(-provider-path "$1" -provider cloudhsm -provider default)
    openssl req "${provider[@]}" -new -key "keys/provider-$2.key" -subj /CN=four -out request && openssl req -in request -verify -noout
}

check "the provider is built without warnings, and the engine is left out" build
check "OpenSSL 4 is the only one" replace_openssl
check "the tests of the cryptography pass with libcrypto.so.4" crypto_tests
check "quickstart creates a cluster and a KMS" start_cluster
check "the HSM has loaded OpenSSL 4" hsm_has_openssl_4
check "cloudhsm-cli creates keys" "$root/tests/system/debian/provider-keys.sh" keys
for key in ec rsa ed25519 ml-dsa; do
    check "$key: the provider that is built with OpenSSL 4 signs" sign "$work/built/provider" $key
    check "$key: the usual provider signs" sign "$programs/providers" $key
done
finish
