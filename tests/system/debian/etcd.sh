#!/usr/bin/env bash
# Unpacks the programs of Debian 13's etcd 3.5 into artifacts/trixie-etcd/bin.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/system.sh"
folder=$root/artifacts/trixie-etcd
require_namespaces
if [ ! -d "$folder/bin" ]; then
    install_system trixie
    rm -rf "$folder" && mkdir -p "$folder"
    cp -a "$root/artifacts/trixie/root" "$folder/root"
    apt_in "$folder/root" download etcd-server etcd-client
    for package in "$folder"/root/etcd-*.deb; do dpkg-deb --extract "$package" "$folder/unpacked"; done
    mv "$folder/unpacked/usr/bin" "$folder/bin"
    rm -rf "${folder:?}"/{root,unpacked}
fi
"$folder/bin/etcd" --version | grep 'Version: 3\.5\.'
