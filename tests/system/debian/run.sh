#!/usr/bin/env bash
# run.sh RELEASE JOB [FOLDER…]: runs the script JOB, which is beside this one, as root of another release of Debian.
# A job changes only a copy of the system in memory. The repository and the folders are there as they are here, read only.
# Exit code 77: skipped; the last line says why.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/system.sh"
release=$1
job=$root/tests/system/debian/$2
shift 2
require_namespaces
install_system "$release"

dotnet=$(dirname "$(readlink -f "$(command -v dotnet)")")
"${own[@]}" bash -euc '
    system=$1 job=$2
    shift 2
    mount -t tmpfs tmpfs /mnt
    mkdir /mnt/changed /mnt/work /mnt/root
    mount -t overlay overlay -o "lowerdir=$system,upperdir=/mnt/changed,workdir=/mnt/work${OVERLAY_OPTIONS:+,$OVERLAY_OPTIONS}" /mnt/root
    cd /mnt/root
    mount -t proc proc proc
    mount --rbind /dev dev
    mount -t tmpfs tmpfs tmp
    for folder in "$@"; do
        mkdir -p "./$folder"
        mount --bind "$folder" "./$folder"
        mount -o remount,bind,ro "./$folder"
    done
    exec chroot . env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root DOTNET_ROOT="$2" bash "$job" "$@"
' bash "$root/artifacts/$release/root" "$job" "$root" "$dotnet" "$@"
