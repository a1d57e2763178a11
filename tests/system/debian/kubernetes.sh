#!/usr/bin/env bash
# kubernetes.sh REPOSITORY: runs the commands of examples/kubernetes as a kubelet would: in a network of their own, as the pod's user,
# on a volume that belongs to root and the pod's group, and with another address after each start.
set -uo pipefail
[ -n "${IN_POD:-}" ] || IN_POD=1 exec unshare --net bash "$0" "$@"
. "$1/tests/system/debian/check.sh"
example=$1/examples/kubernetes
dir=$(sed -n 's/.*name: STRONGROOM_DIR, value: \([^ ]*\) }.*/\1/p' "$example"/*.yaml | sort -u)
user=$(sed -n 's/ *runAsUser: //p' "$example"/*.yaml | sort -u)
as_pod=(setpriv --reuid "$user" --regid "$user" --clear-groups --no-new-privs env -i -C /var/lib/strongroom PATH=/usr/bin:/bin HOME=/var/lib/strongroom "STRONGROOM_DIR=$dir")
address=''

# listed KEY: the words of a list
listed() { sed -n "s/.* $1: \[\(.*\)\].*/\1/p" "$example/strongroom.yaml" | sort -u | tr -d '",' | sed "s/\$(POD_IP)/$address/"; }

new_pod() { # new_pod ADDRESS
    [ -z "$address" ] || ip address delete "$address/32" dev lo
    address=$1
    ip address add "$address/32" dev lo
}

image() {
    dpkg -i "$1"/artifacts/packages/strongroom*.deb && install -m 755 "$1"/packaging/container-{start,health} /usr/lib/strongroom || return
    ip link set lo up && install -d -o root -g "$user" -m 2775 /var/lib/strongroom && install -d -m 1777 /media/vault /run/secrets
}

set_up() {
    echo 'a passphrase' | install -m 440 -g "$user" /dev/stdin /run/secrets/passphrase
    sed 's|^{|{ "ceremony_passphrase_file": "SECRET", "password_files": { "admin": "SECRET", "alice": "SECRET", "bob": "SECRET" },|; s|SECRET|/run/secrets/passphrase|g' \
        <(sed -n '/answers.json: |/,/^---/{/^    /s///p}' "$example/setup.yaml") >/tmp/answers.json
    "${as_pod[@]}" strongroom init --answers /tmp/answers.json &&
        "${as_pod[@]}" strongroom endpoint certificate --name strongroom.strongroom.svc && "${as_pod[@]}" strongroom stop
}

# shellcheck disable=SC2046 # no word has a space
start() {
    local _
    "${as_pod[@]}" /usr/lib/strongroom/container-start $(listed args) || return
    unshare --pid --mount --fork --kill-child --mount-proc "${as_pod[@]}" /usr/lib/strongroom/container-start >/tmp/log 2>&1 &
    pod=$!
    for _ in {1..240}; do "${as_pod[@]}" $(listed command) >/tmp/answer 2>&1 && kms_is_healthy && return; sleep 0.5; done
    cat /tmp/log /tmp/answer
    return 1
}

kms_is_healthy() {
    grep "^HTTP/1.1 200" <(printf 'GET /healthz HTTP/1.0\r\n\r\n' |
        openssl s_client -quiet -connect "$address:2226" -verify_hostname strongroom.strongroom.svc -verify_return_error -CAfile "$dir/client/endpoint-ca.crt" 2>&1)
}

client() { # as another pod does
    configure-cli -a "$address" --hsm-ca-cert "$dir/client/customerCA.crt" &&
        CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=$(sed -n 's/^export STRONGROOM_PIN=//p' "$dir/customer/app.env") cloudhsm-cli key generate-symmetric aes --label a --key-length-bytes 32
}

stop() { kill -TERM "$(pgrep -P "$pod")" && wait "$pod"; }

check "the image is made" image "$1"
new_pod 192.0.2.10
check "the pod for the setup makes a cluster" set_up
new_pod 192.0.2.11
check "the pod gets ready at its own address" start
check "a client uses the HSM there" client
check "the pod stops" stop
finish
