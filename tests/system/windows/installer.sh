#!/usr/bin/env bash
# installer.sh DIR: installs the MSI under Wine, follows docs/use/windows.md with the deployment in DIR, upgrades, and removes it again.
set -euo pipefail
root=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../../..")
packages=$root/artifacts/windows/packages

if [ "${2:-}" != --in-wine ]; then
    # shellcheck source=/dev/null
    . "$1/env"
    SOURCE_DATE_EPOCH=1700000000 "$root/packaging/windows" "$1/again"
    diff -r "$packages" "$1/again"
    IFS=. read -r major minor _ <"$root/VERSION"
    (cd "$root/artifacts/windows/package" && "$root/packaging/msi" "$1/next.msi" "$major.$((minor + 1)).0" next)
    order=$(msiinfo export "$1/next.msi" InstallExecuteSequence | sort -n -t $'\t' -k 3 | cut -f 1 | paste -sd ' ')
    [[ $order == *"InstallInitialize RemoveExistingProducts "*" RemoveProvider RemoveFiles "*" InstallFiles AddProvider "* ]]
    exec "$root/tests/system/windows/wine" "$root/tests/system/windows/installer.sh" "$1" --in-wine
fi

trap 'echo "failed: $BASH_COMMAND"' ERR
c=$HOME/.wine/drive_c
installed="$c/Program Files/Amazon/CloudHSM"
address=$(grep -oP '"address": *"\K[^"]+' "$STRONGROOM_PKCS11_CONFIG")
authority=$1/customer/customerCA.crt
STRONGROOM_ADMIN_PIN=admin:$(cat "$1/customer/admin.password")
export STRONGROOM_ADMIN_PIN STRONGROOM_PKCS11_MODULE='C:\Program Files\Amazon\CloudHSM\lib\cloudhsm_pkcs11.dll'
unset STRONGROOM_PKCS11_CONFIG STRONGROOM_DIR

# Without this, Wine 10 offers no TLS 1.3.
export GNUTLS_SYSTEM_PRIORITY_FILE=$1/gnutls.conf
touch "$GNUTLS_SYSTEM_PRIORITY_FILE"

cd "$packages"
wine msiexec /i strongroom-client-*.msi /quiet
diff -r "$root/artifacts/windows/package" "$installed"
cmp "$installed/lib/cloudhsm_ksp.dll" "$c/windows/system32/cloudhsm_ksp.dll"

# The installed DLL must find the file that the installed program writes, also after an upgrade.
wine "$installed/bin/configure-pkcs11.exe" -a "$address" --hsm-ca-cert "Z:$authority"
cd "$1"
wine msiexec /i next.msi /quiet
diff -r "$root/artifacts/windows/package" "$installed"
wine "$root/native/build/windows/live.exe" | tr -d '\r'

wine msiexec /x next.msi /quiet
[[ ! -e $installed/bin && ! -e $c/windows/system32/cloudhsm_ksp.dll && -e $c/ProgramData/Amazon/CloudHSM/data/cloudhsm-pkcs11.cfg ]]
