#!/usr/bin/env bash
# pkcs11.sh DIR: runs the C library's own tests as Windows programs, against mock HSMs and against the deployment in DIR.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../../native"
# shellcheck source=/dev/null
. "$1/env"
STRONGROOM_ADMIN_PIN=admin:$(cat "$1/customer/admin.password")
export STRONGROOM_ADMIN_PIN STRONGROOM_PKCS11_MODULE=cloudhsm_pkcs11.dll

# The programs mostly wait, so they run beside each other.
printf '%s\n' build/windows/{tests/*_test.exe,tests/wine/*_test.exe,live.exe} |
    ../tests/system/windows/wine xargs -P 4 -n 1 bash -c 'output=$(timeout 600 wine "$0" 2>&1); code=$?; printf "== %s\n%s\n" "$0" "$output"; exit $code' | tr -d '\r'
