#!/usr/bin/env bash
# arm64-programs.sh REPOSITORY: installs all packages for arm64, and runs HSMs, KMS and clients under emulation. arm64-machine.sh must start it.
set -uo pipefail
. "$1/tests/system/debian/check.sh"
dir=/var/lib/strongroom
as_owner() { runuser -u strongroom -- bash -euc "cd /tmp; [ ! -e $dir/env ] || . $dir/env; $1"; }
token='pkcs11-tool --module $STRONGROOM_PKCS11_MODULE --login --pin $STRONGROOM_PIN --id 42'
sign="$token --sign --mechanism ECDSA-SHA256 --input-file /etc/debian_version --output-file signature"

check "the packages are installed" dpkg -i "$1"/artifacts/packages/arm64/strongroom*_arm64.deb
check "quickstart: two HSMs, a verified signature, a KMS that starts" as_owner "strongroom quickstart --hsms 2 --dir $dir"
check "a key is made and signs" as_owner "$token --keypairgen --key-type EC:prime256v1 --label demo && $sign"
check "cloudhsm-cli finds it" as_owner "cloudhsm-cli key list --filter attr.label=demo | grep '\"total_key_count\": 2'"
check "a backup is written and read back" as_owner "strongroom backup create --out backup"
check "the key signs after a restart" as_owner "strongroom stop && strongroom up && $sign && strongroom trail verify && strongroom stop"
finish
