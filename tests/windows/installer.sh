#!/usr/bin/env bash
# installer.sh DIR: installs the MSI under Wine, follows docs/use/windows.md with the deployment in DIR, and removes the MSI again.
set -euo pipefail
root=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../..")
packages=$root/artifacts/windows/packages

if [ "${2:-}" != --in-wine ]; then
    # shellcheck source=/dev/null
    . "$1/env"
    SOURCE_DATE_EPOCH=1700000000 "$root/packaging/windows" "$1/again" 0.1.0+1
    diff -r "$packages" "$1/again"
    exec "$root/tests/windows/wine" "$root/tests/windows/installer.sh" "$1" --in-wine
fi

trap 'echo "failed: $BASH_COMMAND"' ERR
c=$HOME/.wine/drive_c
installed="$c/Program Files/Amazon/CloudHSM"
address=$(grep -oP '"address": *"\K[^"]+' "$STRONGROOM_PKCS11_CONFIG")
authority=$1/customer/customerCA.crt
STRONGROOM_ADMIN_PIN=admin:$(cat "$1/customer/admin.password")
export STRONGROOM_ADMIN_PIN STRONGROOM_PKCS11_MODULE='C:\Program Files\Amazon\CloudHSM\lib\cloudhsm_pkcs11.dll'
unset STRONGROOM_PKCS11_CONFIG STRONGROOM_DIR

cd "$packages"
wine msiexec /i strongroom-client-*.msi /quiet
diff -r "$root/artifacts/windows/package" "$installed"
cmp "$installed/lib/cloudhsm_ksp.dll" "$c/windows/system32/cloudhsm_ksp.dll"

# The installed DLL must find the file that the installed program writes.
wine "$installed/bin/configure-pkcs11.exe" -a "$address" --hsm-ca-cert "Z:$authority"
wine "$root/native/build/windows/live.exe" | tr -d '\r'

wine msiexec /x strongroom-client-*.msi /quiet
[[ ! -e $installed/bin && ! -e $c/windows/system32/cloudhsm_ksp.dll && -e $c/ProgramData/Amazon/CloudHSM/data/cloudhsm-pkcs11.cfg ]]
