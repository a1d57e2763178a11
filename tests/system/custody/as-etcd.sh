#!/usr/bin/env bash
# as-etcd.sh DIR USER: checks that only etcd's USER listens on the machine's ports, and that it can open only its own files in DIR. Run it as root.
set -euo pipefail
dir=$1 user=$2
own='etcd-user|clusters/[^/]+/machine/data-[^/]+'
readable='client|bin|supervisor.pid|clusters/[^/]+/(customerCA.crt|machine/(machine.key|machine.crt|trusted.crt|etcd.log|reader.log))'
try() { # USER TEST…: prints the paths of the input that pass it
    # shellcheck disable=SC2016
    setpriv --reuid "$1" --regid "$(id -g "$1")" --init-groups bash -c 'while read -r path; do ! test "$@" "$path" || echo "$path"; done' "$@"
}
outside() { grep -vE "^$dir/($1)(/|\$)" || true; }

address=$(pgrep -a -u "$user" -x etcd | grep -F -- "$dir/" | grep -oP '(?<=--listen-peer-urls=https://)[0-9.]+')
for port in 2227 2379 2380; do
    ss -Hlten "src $address:$port" | grep " uid:$(id -u "$user") "
done
found=$(
    find "$dir" ! -type d ! -type l ! -empty | outside "$own|$readable" | try "$user" -r | sed 's/^/can read /'
    find "$dir" ! -type l | outside "$own" | try "$user" -w | sed 's/^/can write /'
    find "$dir"/clusters/*/machine/data-* | try "$(stat -c %U "$dir")" ! -w | sed "s/^/the owner can't write /"
)
[ -z "$found" ] || { echo "$found" && false; }
