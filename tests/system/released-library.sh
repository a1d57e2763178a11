#!/usr/bin/env bash
# Runs the tests of the released PKCS#11 library against this build's HSM, and those of this library against the released HSM.
#   released-library.sh RELEASE      RELEASE: the built sources of the release, as from tests/system/lab/build-release
set -euo pipefail
root=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../..")
release=$(readlink -f "$1")

run_tests() ( # BUILD-OF-THE-LIBRARY BUILD-OF-THE-HSM
    strongroom=$2/artifacts/strongroom/strongroom
    work=$(mktemp -d)
    trap '"$strongroom" stop --dir "$work/cluster" >/dev/null; rm -rf "$work"' EXIT
    echo "== the library of $(<"$1/VERSION") with the HSM of $(<"$2/VERSION")"
    make -s -C "$1/native" OUT="$work/build" "$work/build/live"
    "$strongroom" quickstart --dir "$work/cluster" >/dev/null
    # shellcheck source=/dev/null
    . "$work/cluster/env"
    STRONGROOM_PKCS11_MODULE=$1/artifacts/strongroom/libstrongroom_pkcs11.so \
        STRONGROOM_ADMIN_PIN="admin:$(<"$work/cluster/customer/admin.password")" "$work/build/live"
)

run_tests "$release" "$root"
run_tests "$root" "$release"
