#!/usr/bin/env bash
# layer.sh FOLDER COMMAND…: runs a command that sees this machine's system, but whose changes of /usr, /etc and /var go into FOLDER.
# Packages can be installed there, and can't start services. ./test runs this script as root, in new namespaces for mounts and processes.
set -euo pipefail
layer=$1
shift
folders=(usr etc var)
[ "$$" -eq 1 ] || { echo "layer.sh must be the first process of its own namespaces. Run ./test system" >&2 && exit 1; }

# The layer has a copy of dpkg's database, so it is discarded when the machine's packages change.
base=$(cat /var/lib/dpkg/status /etc/passwd /etc/group 2>/dev/null | sha256sum || true)
if [ -e "$layer/unfinished" ] || [ "$(cat "$layer/base" 2>/dev/null)" != "$base" ]; then rm -rf "$layer"; fi
mkdir -p "$layer"
chmod 700 "$layer" # it contains programs with setuid, and private keys that packages have generated
echo "$base" >"$layer/base"

# An empty /run hides the machine's service manager. /etc/resolv.conf is often a link into /run.
resolver=$(readlink -m /etc/resolv.conf)
resolver_text=$(cat /etc/resolv.conf 2>/dev/null || true)
mapfile -t kept < <(findmnt --raw --noheadings --output TARGET | cat - <(echo "$PWD") | grep -E '^/(usr|etc|var)/' || true)
mount -t tmpfs -o mode=755 tmpfs /run
mkdir -m 1777 /run/lock
mkdir -m 700 /run/machine /run/changes
if [[ $resolver == /run/* ]]; then install -D -m 644 <(echo "$resolver_text") "$resolver"; fi

overlay() { # NAME CHANGES
    mkdir -p "$2/$1" "$2/$1.work"
    mount -t overlay overlay -o "lowerdir=/$1,upperdir=$2/$1,workdir=$2/$1.work" "/$1"
}

# Overlays hide what is mounted inside these folders, such as a container's /etc/hosts. Those mounts, and a clone there, are put back.
for index in "${!kept[@]}"; do
    if [ -d "${kept[index]}" ]; then mkdir "/run/machine/$index"; else touch "/run/machine/$index"; fi
    mount --rbind "${kept[index]}" "/run/machine/$index"
done

# Some file systems can't store an overlay's changes, and neither can a folder inside the overlay. Then the changes stay in memory.
changes=$layer
if [[ $layer =~ ^/(usr|etc|var)/ ]] || ! overlay usr "$layer" 2>/dev/null; then
    changes=/run/changes
    mount -t tmpfs -o size=8g,mode=700 tmpfs "$changes"
    overlay usr "$changes"
fi
for name in "${folders[@]:1}"; do overlay "$name" "$changes"; done
for index in "${!kept[@]}"; do mount --rbind "/run/machine/$index" "${kept[index]}"; done

printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d # Debian's packages ask this program before they start a service
chmod 755 /usr/sbin/policy-rc.d
[ ! -d /etc/dpkg/dpkg.cfg.d ] || echo force-unsafe-io >/etc/dpkg/dpkg.cfg.d/strongroom-tests
exec "$@"
