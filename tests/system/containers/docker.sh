#!/usr/bin/env bash
# Runs the lines of the manual in Docker and Compose. Run it with: ./test docker
# docker.sh upgrade FILE: creates the volumes with the image of 0.11.0 in FILE, and then uses them with the current image.
# shellcheck disable=SC2016 # the containers' shells expand the variables
set -uo pipefail
root=$(readlink -f "$(dirname "$0")/../../..")
released=${2:+$(readlink -f "$2")}
engine=docker
. "$root/tests/system/containers/common.sh"

# A container that a failed check leaves would keep its name and its ports.
story() {
    check "$@"
    docker ps --all --quiet | xargs --no-run-if-empty docker rm --force --volumes >/dev/null
}

creates_cas() { docker run --rm "${@:2}" "$IMAGE" ceremony create --no-passphrase --out "$1/roots"; } # FOLDER DOCKER'S OPTION…

pkcs11() { inside bash -ec '. "./$0" && pkcs11-tool --module "$STRONGROOM_PKCS11_MODULE" --login --pin "$STRONGROOM_PIN" --id 83 "$@"' "$@"; } # ENV OPTION…
signs() { pkcs11 "$1" --sign --mechanism SHA256-RSA-PKCS --input-file /usr/share/common-licenses/BSD; }

# These signatures are deterministic, so only the same key gives the same one.
keeps_a_key() { # ENV PATTERN-OF-THE-LINE-THAT-STARTS-IT
    pkcs11 "$1" --keypairgen --key-type rsa:2048 --usage-sign && signs "$1" >signature && [ -s signature ] &&
        page start/installing stop && page start/installing "$2" && is_healthy && signs "$1" | cmp - signature
}

quickstart() { # FIRST-VERSION
    VERSION=$1 page start/installing 'run --detach' && eventually inside grep -x 1 supervisor.pid && is_healthy &&
        keeps_a_key env 'run --detach' && eventually page start/installing exec && stops
}

production() { # FIRST-VERSION
    echo 'a long passphrase' >FILE
    sed -n '/^```json/,/^```$/{/```/!p}' "$root/docs/start/production.md" | sed -E 's|/run/secrets/\w+|/tmp/secret|g; s/192\.0\.2\./127.0.0./g' >answers.json
    VERSION=$1 page start/installing 'run --rm' -ec 'cat >/tmp/secret; echo "$0" >/tmp/answers.json
        strongroom init --answers /tmp/answers.json; strongroom stop' "$(<answers.json)" <FILE &&
        manual_line start/installing '\(umask' && tar -tf vault.tar vault/{roots,ca,admins} && docker volume rm vault &&
        manual_line start/installing 'install -d .*secrets' && manual_line start/installing 'install .*FILE' &&
        VERSION=$1 page start/installing 'run .*/run/secrets' && is_healthy && keeps_a_key customer/web.env 'run .*/run/secrets' &&
        inside strongroom backup create --out /mnt/backups/cluster.backup && stops
}

kms() { # ACTION REQUEST
    curl -fsS --aws-sigv4 aws:amz:eu-west-2:kms --user test:test -H "X-Amz-Target: TrentService.$1" -H 'Content-Type: application/x-amz-json-1.1' -d "$2" http://127.0.0.1:8080/
}

starts_as_local_kms() {
    page use/tests 'run .*KMS_DATA_PATH' >"$1" 2>&1 &
    eventually grep Ready "$1" || { cat "$1" && return 1; }
}

local_kms() { # FIRST-VERSION
    local key ciphertext
    mkdir -m 755 init && VERSION=$1 starts_as_local_kms first.log &&
        key=$(kms CreateKey '{}' | jq -e '{KeyId: .KeyMetadata.KeyId, Plaintext: "a2VwdA=="}') && ciphertext=$(kms Encrypt "$key") &&
        docker rm --force "$(docker ps --quiet)" && starts_as_local_kms second.log &&
        kms Decrypt "$(jq '{CiphertextBlob}' <<<"$ciphertext")" | jq -e '.Plaintext == "a2VwdA=="' && docker exec "$(docker ps --quiet)" "${health[@]}"
}

composes() { copy_compose_example && docker compose --project-name example --file compose.yaml --file client.json up --pull never --exit-code-from app; }

first=$VERSION
if [ "${1:-}" = upgrade ]; then
    first=0.11.0
    docker load --quiet --input "$released" || exit 1
else
    for folder in /media/vault /media/offsite /mnt/backups /backups; do
        check "a new volume at $folder is writable" creates_cas $folder --volume "new${folder//\//-}:$folder"
        check "without a volume, $folder is not" refused denied creates_cas $folder
    done
    check "a denied command names the user id" refused 'user id 999' creates_cas /other --volume other:/other
    check "so does development mode" refused 'user id 1234' docker run --rm --user 1234 --env KMS_DATA_PATH=/data "$IMAGE" dev
    story "the example for Compose runs" composes
fi
story "the quickstart's key outlasts a container of $first" quickstart "$first"
story "a production cluster of $first unseals itself in a new container, and has its key" production "$first"
story "a key in KMS_DATA_PATH outlasts a container of $first" local_kms "$first"
finish
