#!/usr/bin/env bash
# Runs the image in podman, with the lines of the manual, Compose and Testcontainers. Run it with: ./test container
# shellcheck disable=SC2016 # the containers' shells expand the variables
set -uo pipefail
root=$(readlink -f "$(dirname "$0")/../../..")
engine=podman
. "$root/tests/system/containers/common.sh"
archive=$root/artifacts/packages/strongroom-$VERSION.oci.tar

start() { podman run --detach --replace --name strongroom "$@"; }

is_for_docker() { [ "$(skopeo inspect --config "docker-archive:$archive:$IMAGE" | jq -r .config.User)" = 999:999 ]; }

# The second image only claims to be for another processor.
joins_architectures() {
    mkdir other && tar -xOf "$archive" ./index.json | jq '.manifests[0].platform.architecture = "riscv64"' >other/index.json && tar -cf other.tar -C other . &&
        "$root/packaging/container-index" both.tar "$archive" other.tar && skopeo inspect --config oci-archive:both.tar >/dev/null &&
        skopeo --override-arch riscv64 inspect --config oci-archive:both.tar >/dev/null && ! skopeo --override-arch s390x inspect --config oci-archive:both.tar
}

# The client libraries get their OpenSSL from the security archive too, and the list of parts names it.
has_updates() {
    local listed
    listed=$(jq -r '.components[] | select(.name == "openssl").version' "${archive%.oci.tar}.cdx.json") &&
        podman run --rm "$IMAGE" sh -ec 'dpkg --compare-versions "$(dpkg-query --show --showformat "\${Version}" libssl3t64)" ge "$0"
            grep -ac "OpenSSL ${0%%-*} " /usr/lib/strongroom/libstrongroom_pkcs11.so
            test -s /etc/ssl/certs/ca-certificates.crt' "$listed"
}

first_start() {
    page start/installing 'run --detach' && eventually inside grep -x 1 supervisor.pid && is_healthy && eventually page start/installing 'exec' &&
        inside /usr/lib/strongroom/container-health && eventually logs '^hsm-\w+  ' && eventually logs '^servers  '
}

# The HSM and the endpoint share this network. 0x11ec is the number of X25519MLKEM768.
agrees_on_ml_kem() { # PORT SCRIPT
    "$root/tests/system/containers/tls_groups.py" "$1" podman exec strongroom bash -ec ". ./env; $2" >groups && cat groups && [ "$(sort -u groups)" = 0x11ec ]
}

finishes_a_killed_start() {
    start --volume killed:/var/lib/strongroom "$IMAGE" && inside sh -c 'until [ -f strongroom.json ]; do sleep 0.01; done' && podman kill strongroom &&
        refused "not ready" podman run --rm --volume killed:/var/lib/strongroom "$IMAGE" ready &&
        start --volume killed:/var/lib/strongroom "$IMAGE" && eventually inside sh -c 'grep -x 1 supervisor.pid && strongroom ready' && stops
}

repairs_modes() {
    chmod -R g+rw "$(podman volume inspect keys --format '{{.Mountpoint}}')" && page start/installing 'run --detach' && eventually inside strongroom ready && stops
}

refuses_an_empty_volume() {
    echo 'a long passphrase' >FILE && page start/installing 'secret create' &&
        page start/installing 'run .*--secret' && [ "$(podman wait strongroom)" = 1 ] && logs 'has no cluster' && podman rm strongroom
}

unseals() {
    page start/installing 'run --rm' -c 'strongroom ceremony create --no-passphrase --out ceremony &&
        ! strongroom cluster create --root-of-trust passphrase && strongroom stop' <FILE &&
        page start/installing 'run .*--secret' && eventually inside sh -c 'strongroom status | grep -w blank' && refused 'is blank' inside "${health[@]}" && stops
}

unseals_later() {
    mkdir -m 755 later && start --volume production:/var/lib/strongroom --volume ./later:/run/secrets "$IMAGE" &&
        eventually inside sh -c 'strongroom ready | grep "is sealed"' && install -m 644 FILE later/passphrase &&
        eventually inside sh -c 'strongroom ready | grep "is blank"' && stops
}

publishes_a_port() {
    page use/tests 'run --rm' >dev.log 2>&1 &
    eventually curl -fsS http://127.0.0.1:4566/_strongroom/health && eventually grep -E '^hsm-\w+  ' dev.log && podman stop --all && wait $!
}

development() { start "$@" && eventually logs Ready && is_healthy && stops; }

composes() {
    local status=0
    copy_compose_example
    set -- /usr/bin/docker-compose --project-name example --file compose.yaml --file client.json
    # Without systemd, podman runs no health checks by itself.
    "$@" up --detach kms && eventually podman healthcheck run example_kms_1 && "$@" up --detach app && [ "$(podman wait example_app_1)" = 0 ] || status=1
    "$@" down --volumes
    return $status
}

testcontainers() {
    STRONGROOM_IMAGE=$IMAGE STRONGROOM_SYSTEM_TESTS=1 TESTCONTAINERS_RYUK_DISABLED=true TESTCONTAINERS_HOST_OVERRIDE=127.0.0.1 \
        "$root/artifacts/bin/Strongroom.Testing.Tests/release/Strongroom.Testing.Tests" -noColor -failSkips -class '*.StrongroomContainerTests' | sed 's/Total: /ran /'
}

check "the file also has Docker's format" is_for_docker
check "one file can have several architectures" joins_architectures
check "the image has security updates and CA certificates" has_updates
check "an empty volume gets a deployment, whose logs go to the output" first_start
check "the PKCS#11 library and the HSM agree on X25519MLKEM768" agrees_on_ml_kem 2223 'pkcs11-tool --module "$STRONGROOM_PKCS11_MODULE" --list-mechanisms'
check "the .NET client and the HSM agree on it" agrees_on_ml_kem 2223 'cloudhsm-cli user list'
check "OpenSSL and the endpoint agree on it" agrees_on_ml_kem 2226 'openssl s_client -brief -connect "${AWS_ENDPOINT_URL#https://}"'
check "it stops when it is told to" stops
check "the health check fails when nothing serves" refused 'not ready' podman run --rm --volume keys:/var/lib/strongroom "$IMAGE" "${health[@]}"
check "a killed first start is finished" finishes_a_killed_start
check "a start repairs the modes of fsGroup" repairs_modes
check "it serves and stops as root" eval 'start --user 0 --volume keys:/var/lib/strongroom "$IMAGE" && is_healthy && stops'
check "a user who can't write is named" refused 'user 1234' podman run --rm --user 1234 --volume keys:/var/lib/strongroom "$IMAGE"
for words in --help version 'cloudhsm-cli --version'; do
    check "it runs $words" eval 'podman run --rm "$IMAGE" $words 2>errors >/dev/null && ! grep . errors'
done
check "with a secret, it creates no cluster" refuses_an_empty_volume
check "it warns if the secret protects nothing" eval 'start --secret passphrase --volume keys:/var/lib/strongroom "$IMAGE" && is_healthy && logs "plain root key" && stops'
mkdir -m 700 closed
check "nor with secrets that it can't read" refused "can't read the secrets" podman run --rm --volume ./closed:/run/secrets "$IMAGE"
check "a secret unseals the HSM" unseals
check "so does a secret that arrives later" unseals_later

check "development mode serves at the published port" publishes_a_port
check "it runs as root" development --user 0 "$IMAGE" dev
check "it runs as any user, without rights" development --user 1234 --read-only --cap-drop ALL --image-volume ignore "$IMAGE" dev
check "STRONGROOM_MODE takes options" development --env STRONGROOM_MODE=dev "$IMAGE" --region eu-north-1
echo '{"defaultAction": "SCMP_ACT_ALLOW", "syscalls": [{"names": ["pidfd_open"], "action": "SCMP_ACT_ERRNO", "errnoRet": 38}]}' >old-kernel.json
check "it runs and stops without pidfd_open" development --security-opt seccomp=old-kernel.json "$IMAGE" dev

export DOCKER_HOST=unix://$ENGINE/socket
podman system service --time 0 "$DOCKER_HOST" &
eventually test -S socket
check "the example for Compose runs" composes
check "the module for Testcontainers runs" testcontainers
finish
