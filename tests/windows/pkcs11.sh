#!/usr/bin/env bash
# pkcs11.sh DIR: runs the C library's own tests as Windows programs, against mock HSMs and against the deployment in DIR.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../native"
# shellcheck source=/dev/null
. "$1/env"
STRONGROOM_ADMIN_PIN=admin:$(cat "$1/customer/admin.password")
export STRONGROOM_ADMIN_PIN STRONGROOM_PKCS11_MODULE=cloudhsm_pkcs11.dll

../tests/windows/wine bash -c '
    failed=0
    for program; do echo "== $program" && timeout 600 wine "$program" || failed=1; done
    exit $failed
' bash build/windows/{live.exe,tests/*_test.exe,tests/wine/*_test.exe} 2>&1 | tr -d '\r'
