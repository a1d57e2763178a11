#!/usr/bin/env bash
# as-servers.sh DIR USER [FILE…]: as the servers' USER, tries to read and write all in DIR, and to read each FILE. Run it as root.
# It names each success outside the folders that are meant for the servers, and then fails.
set -euo pipefail
dir=$1 user=$2
own='kms|endpoint|xks|console|trail|commands|servers'
public='lent|client|bin'
try() { # TEST: prints the paths of the input that pass it
    # shellcheck disable=SC2016
    setpriv --reuid "$user" --regid "$(id -g "$user")" --init-groups bash -c 'while read -r path; do ! test "$0" "$path" || echo "$path"; done' "$1"
}
outside() { grep -vE "^$dir/($1)(/|\$)" || true; }

# The test must see both an HSM's secrets, and files that the servers can use.
ls "$dir"/hsms/hsm-*/{identity-key.sealed,control.sock} >/dev/null
[ -n "$(try -w <<<"$dir/servers")" ]
found=$(
    { find "$dir" ! -type d ! -type l ! -empty && printf '%s\n' "${@:3}"; } | outside "$own|$public|supervisor.pid" | try -r | sed 's/^/can read /'
    find "$dir" ! -type l | outside "$own" | try -w | sed 's/^/can write /'
    find "$dir/clusters" \( -name machine.key -o -name hsms.key \) -exec sed -sn 2p {} + | { grep -rlFf - "$dir/lent" || true; } | sed 's/^/has the key for etcd in /'
    sed -n 's/.*then \. "[$]STRONGROOM_DIR\(.*\)"; fi$/\1/p' "$dir/env" | { grep -E "^/($own)/" || true; } | sed 's/^/DIR\/env sources /'
)
[ -z "$found" ] || { echo "$found" && false; }
