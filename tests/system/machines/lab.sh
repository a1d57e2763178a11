# shellcheck shell=bash
# Machines made of namespaces, for the page "Three machines". Each has its own network, processes, host name and /srv. All see /media.
# The bridge is in the story's own network, which has no route out.
set -Eeuo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source=tests/system/machines/expect.sh
. "$here/expect.sh"
programs=${STRONGROOM_PROGRAMS:-$here/../../../artifacts/strongroom}
declare -A ip=([a]=10.0.0.11 [b]=10.0.0.12 [c]=10.0.0.13 [d]=10.0.0.14 [x]=10.0.0.21 [y]=10.0.0.22 [alice]=10.0.0.51 [bob]=10.0.0.52 [client]=10.0.0.100)
lab=/srv/lab
mkdir -p $lab/media/{vault,offsite}
cd $lab || exit 1
touch token
[ -z "${STRONGROOM_ETCD:-}" ] || mount --bind "$STRONGROOM_ETCD" /usr/local/sbin # another version, which Strongroom finds first
[ -e lan ] || { ip link add lan type bridge && ip link set lan up && : >lan; }
trap 'echo "failed in line $LINENO of ${BASH_SOURCE[0]:-}: ${BASH_COMMAND:0:100}" >&2' ERR
trap all_off EXIT

step() { echo "== $* (at $SECONDS s)"; }

on() { # MACHINE COMMAND…
    # shellcheck disable=SC2016 # the inner shell expands it
    nsenter -t "$(cat "$1.pid")" -n -m -u -p env -i HOME=/srv LANG=C.UTF-8 PATH="$programs:$PATH" ${DOTNET_ROOT:+DOTNET_ROOT="$DOTNET_ROOT"} \
        AWS_EC2_METADATA_DISABLED=true STRONGROOM_DIR=/srv/strongroom bash -c 'cd /srv; [ ! -f strongroom/env ] || . strongroom/env; exec "$@"' - "${@:2}"
}
sr() { on "$1" strongroom "${@:2}"; } # MACHINE ARGUMENT…

shows() { sr "$1" status | grep -- "$2"; } # MACHINE TEXT

boot() { # MACHINE…
    local machine outer
    for machine; do
        mkdir -p "$machine" && rm -f "$machine/booted"
        printf '127.0.0.1 localhost %s\n%s keys.example.com\n' "$machine" "${ip[client]}" >"$machine.hosts"
        # shellcheck disable=SC2016 # the inner shell expands it
        unshare --net --mount --uts --pid --kill-child --mount-proc bash -c 'mount --bind media /media && mount --bind "$1.hosts" /etc/hosts && mount --bind "$1" /srv &&
            hostname "$1" && ip link set lo up && : >/srv/booted && while :; do sleep 1000; done' - "$machine" >/dev/null 2>&1 </dev/null &
        outer=$!
        disown
        eventually test -e "$machine/booted"
        pgrep -P $outer >"$machine.pid"
        ip link del "to-$machine" 2>/dev/null || true
        ip link add "to-$machine" type veth peer name eth0 address "$(printf 02:00:00:00:00:%02x "${ip[$machine]##*.}")" netns "$(cat "$machine.pid")"
        on "$machine" sh -c "ip address add ${ip[$machine]}/24 dev eth0 && ip link set eth0 up"
        ip link set "to-$machine" master lan up
    done
}

# Packets vanish first, so nobody gets a reset.
power_off() { # MACHINE
    [ -e "$1.pid" ] || return 0
    ip link set "to-$1" nomaster || true
    kill -9 "$(cat "$1.pid")" || true
    eventually test ! -e "/proc/$(cat "$1.pid")"
    rm "$1.pid"
}

all_off() {
    local machine
    for machine in "${!ip[@]}"; do power_off "$machine"; done
}

# The first machine loses the others, but clients still reach it.
cut_off() { # MACHINE OTHER…
    local other
    for other in "${@:2}"; do
        on "$1" ip neigh replace "${ip[$other]}" lladdr 02:00:00:00:09:09 dev eth0
        on "$other" ip neigh replace "${ip[$1]}" lladdr 02:00:00:00:09:09 dev eth0
    done
}
heal() { # MACHINE OTHER…
    local other
    for other in "${@:2}"; do
        on "$1" ip neigh del "${ip[$other]}" dev eth0
        on "$other" ip neigh del "${ip[$1]}" dev eth0
    done
}

# Runs the page's first command with this beginning. The options replace what a person would type.
page() { # MACHINE BEGINNING [OPTION…]
    local line words
    line=$(grep -m 1 -F "$1\$ strongroom $2" "$here/../../../docs/operate/machines.md")
    echo "$line"
    read -ra words <<<"${line/TOKEN/$(cat token)}"
    on "$1" "${words[@]:1}" "${@:3}"
}

shares() { cat media/vault/shares/share-[12]-*.txt; }
keep_token() { grep -o 'SR1-.*' >token.new && mv token.new token; }
code_in() { grep -oP -m 1 '(?<=\(code )[0-9-]+' "$1"; }
# shellcheck disable=SC2034 # the stories use it
passwords=(--as-password-file /media/vault/alice.password --as-password-file /media/vault/bob.password)
roots=(--ceremony-passphrase-file /media/vault/roots.password)

approve() { # FILE-WITH-THE-CODE [OPTION…]
    eventually code_in "$1"
    page alice approve --key-passphrase-file /media/vault/alice.password "${roots[@]}" --request "$(code_in "$1")" "${@:2}"
    page bob approve --key-passphrase-file /media/vault/bob.password --request "$(code_in "$1")" "${@:2}"
}

# Runs a command that waits for the admins, and lets them approve it.
approved() { # COMMAND…
    local waiting status=0
    : >said
    "$@" >said 2>&1 < <(shares) &
    waiting=$!
    until code_in said >/dev/null || ! kill -0 $waiting 2>/dev/null; do sleep 0.2; done
    ! code_in said || approve said
    wait $waiting || status=$?
    cat said
    return $status
}

write_answers() {
    local name
    for name in roots admin alice bob; do openssl rand -hex 12 >"media/vault/$name.password"; done
    page a 'ceremony shares'
    shares >media/vault/two-shares
    jq -n --arg ip "${ip[a]}" --arg v /media/vault '{organisation: "Example Ltd", ceremony: "\($v)/roots", ceremony_passphrase_file: "\($v)/roots.password",
        ca: "\($v)/ca", mode: "NON_FIPS", root_of_trust: "shares", share_set: "\($v)/shares", hsm_passphrase_file: "\($v)/two-shares", hsms: [$ip],
        admins: ["admin", "alice", "bob"], admin_keys: "\($v)/admins", applications: ["web"], kms: $ip, backups: "/media/offsite",
        password_files: {admin: "\($v)/admin.password", alice: "\($v)/alice.password", bob: "\($v)/bob.password"}}' >a/answers.json
}

hand_out_files() {
    local name
    for name in alice bob; do cp media/vault/admins/{$name.key,cluster.bundle} $name/; done
    cp a/strongroom/customer/web.bundle client/
}

first_machine() {
    boot a alice bob client
    write_answers
    page a init --answers answers.json --yes | tee said
    keep_token <said
    hand_out_files
}

new_kms_key() { # MACHINE ALIAS
    on "$1" /usr/bin/python3 -c 'import boto3, os, sys
kms = boto3.client("kms", os.environ["AWS_REGION"], endpoint_url=os.environ["AWS_ENDPOINT_URL"])
kms.create_alias(AliasName=sys.argv[1], TargetKeyId=kms.create_key()["KeyMetadata"]["KeyId"])' "alias/$2"
}
new_signing_key() {
    on client cloudhsm-cli key generate-asymmetric-pair ec --curve secp256r1 --public-label "$1" --private-label "$1" --private-attributes sign=true >/dev/null
}
load() { on client /usr/bin/python3 "$here/load.py" "$@"; }

has_one_balancer() { [ "$(on client pgrep -c -r R,S,D haproxy)" = 1 ]; }

# Starts HAProxy on the client, or lets it take over from the one that runs.
balance() { # FILE
    cp "$1" client/haproxy.cfg
    # shellcheck disable=SC2016 # the inner shell expands it
    on client sh -c 'haproxy -D -f haproxy.cfg -p haproxy.id $([ ! -e haproxy.id ] || echo -sf "$(cat haproxy.id)")' >>haproxy.log 2>&1
    eventually has_one_balancer

    eventually on client sh -c "curl -sSf --cacert \$AWS_CA_BUNDLE \$AWS_ENDPOINT_URL/healthz"
}
