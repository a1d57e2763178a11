#!/usr/bin/env bash
# arm64-machine.sh COMMAND…: runs a command for which the kernel starts arm64 programs with QEMU.
# The rule is set in a user namespace (Linux 6.7 and later), so the rest of the machine does not change.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/system.sh"
require_namespaces
install_system bookworm-arm64
rules=/proc/sys/fs/binfmt_misc
[ ! -e $rules/qemu-aarch64 ] || exec "$@"
unshare --user --map-root-user --mount mount -t binfmt_misc binfmt_misc $rules || skip "this kernel has no binfmt_misc for user namespaces"

# A waiting process owns the namespace. Only a process outside can give it all user ids.
coproc owner { exec unshare --user sh -c 'echo created; read -r _'; }
read -r _ <&"${owner[0]}"
echo "0 0 65536" | tee "/proc/$owner_PID/uid_map" >"/proc/$owner_PID/gid_map"
# A user namespace forbids device files, which debootstrap omits for lxc, and the attributes that overlays use by default.
container=lxc OVERLAY_OPTIONS=userxattr nsenter --user --target "$owner_PID" unshare --mount bash -euc '
    mount -t binfmt_misc binfmt_misc "$0"
    cat /usr/lib/binfmt.d/qemu-aarch64.conf >"$0/register"
    exec "$@"' $rules "$@"
