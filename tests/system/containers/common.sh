# Sourced by the tests of the image, which set $root, and $engine to podman or docker.
# shellcheck shell=bash
. "$root/tests/system/debian/check.sh"
. "$root/tests/system/expect.sh"
cd "$ENGINE" || exit 1
VERSION=${IMAGE##*:}
mapfile -t health < <(jq -r '.Healthcheck.Test[1:][]' "$root/packaging/container.json")

# Runs the first line of a page that matches.
manual_line() { # PAGE PATTERN [WORD…]
    local line words=("${@:3}")
    line=$(grep -m 1 -E "^ *$2" "$root/docs/$1.md" | sed "s/\bdocker /$engine /g; s/:VERSION/:$VERSION/; s/ --tty//") && eval "$line ${words[*]@Q}"
}
page() { manual_line "$1" "(podman|docker) $2" "${@:3}"; }
inside() { "$engine" exec strongroom "$@"; }
logs() { "$engine" logs strongroom 2>&1 | grep -E -- "$1"; }
is_healthy() { eventually inside "${health[@]}" || { logs . && return 1; }; }
stops() { "$engine" stop --time 60 strongroom && [ "$("$engine" wait strongroom)" = 0 ] && "$engine" rm --volumes strongroom; }

copy_compose_example() {
    cp "$root"/examples/tests/{compose.yaml,seed.json} . && export STRONGROOM_IMAGE=$IMAGE
    # AWS's image can't be pulled here, so the client is a shell.
    jq -n '{services: {app: {image: env.IMAGE, command: ["bash", "-c",
        "exec 3<>/dev/tcp/kms/4566; printf \"GET /_strongroom/health HTTP/1.0\\r\\n\\r\\n\" >&3; grep \" 200 \" <&3"]}}}' >client.json
}
