#!/usr/bin/env bash
# container.sh REPOSITORY: runs what the container image has as an engine runs it: its files, its settings (packaging/container.json), and its program as
# process 1.
set -u
. "$1/tests/system/debian/check.sh"
dir=/var/lib/strongroom
settings=$1/packaging/container.json
words() { sed -n "s/.*\"$1\": \[\(.*\)\].*/\1/p" "$settings" | tr -d '",'; } # words KEY: the strings of a list
health=$(sed -n 's/.*"Test": \["CMD", "\([^"]*\)"\].*/\1/p' "$settings")
# shellcheck disable=SC2046 # no value has a space
execute() { setpriv --reuid strongroom --regid strongroom --init-groups env -i -C $dir $(words Env) "$@"; } # as `podman exec`
run() { execute $(words Entrypoint) "$@"; }

eventually() { # eventually COMMAND…: waits until the command succeeds
    local end=$((SECONDS + 300))
    until "$@" >/tmp/answer 2>&1; do
        [ $SECONDS -lt $end ] || { cat /tmp/log /tmp/answer; return 1; }
        sleep 0.5
    done
}

start() { # start COMMAND…: as `podman run`; waits until the command succeeds
    # shellcheck disable=SC2046
    unshare --pid --mount --fork --kill-child --mount-proc setpriv --reuid strongroom --regid strongroom --init-groups env -i -C $dir $(words Env) $(words Entrypoint) >/tmp/log 2>&1 &
    engine=$!
    eventually "$@"
}

stop() { # as `podman stop`
    kill -TERM "$(pgrep -P $engine)" && wait $engine && ! pgrep strongroom
}

image() {
    dpkg -i "$1"/artifacts/packages/strongroom*.deb && install -m 755 "$1"/packaging/container-{start,health} /usr/lib/strongroom
}

secret() { # an HSM with a passphrase, which the engine mounts as a secret
    rm -rf ${dir:?}/* && run ceremony create --no-passphrase --out $dir/ceremony || return
    ! echo 'a passphrase' | run cluster create --root-of-trust passphrase && run status | grep -w sealed && run stop || return
    install -D -m 444 /dev/stdin /run/secrets/passphrase <<<'a passphrase'
    start eval 'execute strongroom status | grep -w blank' && stop
}

development() {
    rm -rf ${dir:?}/* && install -D -m 444 "$1/examples/tests/seed.json" /init/seed.yaml || return
    # shellcheck disable=SC2046
    unshare --pid --mount --fork --kill-child --mount-proc setpriv --reuid strongroom --regid strongroom --init-groups env -i -C $dir $(words Env) \
        STRONGROOM_MODE=dev STRONGROOM_DEV_PORT=0 $(words Entrypoint) >/tmp/log 2>&1 &
    engine=$!
    eventually grep 'Ready.*open to the network' /tmp/log && execute "$health" && eventually eval 'execute strongroom status | grep "KMS: 1 key"' && stop
}

check "the image is made" image "$1"
check "an empty volume gets a deployment, and the container gets healthy" start eval 'execute strongroom status | grep "supervisor 1$" && execute "$health"'
# The container is healthy as soon as an HSM serves. `status` succeeds only when the KMS serves too.
check "commands run in the container" eval 'eventually execute strongroom status && execute strongroom logs | grep "supervisor .*started"'
check "it stops when it is told to" stop
check "a health check fails when nothing serves" eval '! execute "$health"'
check "the container runs commands and programs instead" eval 'run doctor | grep "can be read and written" && run cloudhsm-cli --version && run ls | grep strongroom.json'
check "a secret unseals the HSM" secret
check "development mode listens on all addresses, and finds its seed" development "$1"
finish
