#!/usr/bin/env bash
# deployment.sh PROGRAMS: one deployment from the quickstart to a restore. It signs, decrypts, fails over and is restored in a new folder.
set -uo pipefail
root=$(readlink -f "$(dirname "$0")/../..")
. "$root/tests/system/debian/check.sh"
strongroom=$1/strongroom
work=$(mktemp -d) && cd "$work" || exit 1
dir=$work/first
trap '"$strongroom" stop --dir "$dir" >/dev/null; rm -rf "$work"' EXIT

token() { pkcs11-tool --module "$STRONGROOM_PKCS11_MODULE" --login --pin "$STRONGROOM_PIN" --id 51 "$@"; }

make_key() {
    echo "a secret message" >message &&
        token --keypairgen --key-type rsa:2048 --usage-sign --usage-decrypt --label deployment &&
        cloudhsm-cli key generate-file --encoding pem --path key.pem --filter attr.label=deployment attr.class=public-key &&
        openssl pkeyutl -encrypt -pubin -inkey key.pem -pkeyopt rsa_padding_mode:oaep -pkeyopt rsa_oaep_md:sha256 -in message -out encrypted
}

signs() {
    rm -f signature &&
        token --sign --mechanism SHA256-RSA-PKCS --input-file message --output-file signature &&
        openssl dgst -sha256 -verify key.pem -signature signature message
}

decrypts() {
    rm -f decrypted &&
        token --decrypt --mechanism RSA-PKCS-OAEP --hash-algorithm SHA256 --mgf MGF1-SHA256 --input-file encrypted --output-file decrypted &&
        cmp message decrypted
}

hsm_processes() { grep -lsz "$dir/hsm[s]/" /proc/[0-9]*/cmdline | cut -d / -f 3; } # the brackets keep grep from finding itself

# The supervisor of a deleted or moved folder could stop the HSM and the servers, but not start them again.
works_after() { # deleted|moved COMMAND…
    local program=$strongroom
    "$strongroom" stop --dir "$dir" && rm -rf "$work/moved" && cp -r "$(dirname "$strongroom")/" "$work/copy" || return
    "$work/copy/strongroom" up --dir "$dir" && mv "$work/copy" "$work/moved" || return
    if [ "$1" = deleted ]; then rm -r "$work/moved"; else program=$work/moved/strongroom; fi
    "$program" "${@:2}" --dir "$dir" && "$program" ready --dir "$dir" && ! grep -qsaz "^$work/copy/" "/proc/$(supervisor)/cmdline"
}

supervisor() { "$strongroom" status --dir "$dir" --json | grep -oP '"supervisor_pid": *\K\d+'; }

# A stopped HSM keeps its connections and never answers. A killed one would be back at once.
signs_while_each_hsm_is_stopped() {
    local hsms hsm code=0
    mapfile -t hsms < <(hsm_processes)
    [ ${#hsms[@]} -eq 2 ] || { echo "found ${#hsms[@]} HSM processes, not 2" && return 1; }
    for hsm in "${hsms[@]}"; do
        kill -STOP "$hsm" && signs || code=1
        kill -CONT "$hsm"
    done
    return $code
}

has_the_version() {
    local version
    version=$(<"$root/VERSION")
    "$strongroom" status --dir "$dir" --json >status.json
    grep -F "\"version\": \"$version\"" status.json && grep -F "\"servers_version\": \"$version\"" status.json && grep -F '"version_warnings": []' status.json &&
        pkcs11-tool --module "$STRONGROOM_PKCS11_MODULE" --show-info | grep -F "(ver ${version%.*})"
}

back_up() { "$strongroom" backup create --dir "$dir" --out cluster.backup && cp "$dir"/hsms/*/root.key root.key; }

restore() {
    local ceremony=$dir/ceremony
    "$strongroom" stop --dir "$dir" || return
    dir=$work/second
    export STRONGROOM_PKCS11_CONFIG=${STRONGROOM_PKCS11_CONFIG/\/first\//\/second\/}
    "$strongroom" restore --dir "$dir" --backup cluster.backup --ceremony "$ceremony" --root-key root.key &&
        "$strongroom" store accept --dir "$dir" --as admin --as-password-file "$password"
}

# The HSM and the KMS must each raise their own limit. Root could lock memory without doing so.
with_little_locked_memory() {
    [ "$(id -u)" -ne 0 ] || set -- setpriv --bounding-set -ipc_lock --inh-caps -ipc_lock "$@"
    prlimit --memlock=65536: "$@"
}

check "the quickstart" with_little_locked_memory "$strongroom" quickstart --dir "$dir"
[ "$failed" -eq 0 ] || finish || exit
# shellcheck source=/dev/null
. "$dir/env"
password=$dir/customer/admin.password

# These tests count themselves.
STRONGROOM_ADMIN_PIN="admin:$(<"$password")" make -s -C "$root/native" live || check "the library's tests against the HSM" false
check "the HSM, the servers and the library have the version in VERSION" has_the_version
check "the KMS serves" "$strongroom" ready --dir "$dir"
check "a key pair is generated" make_key
check "it signs" signs
check "it decrypts" decrypts
for fate in moved deleted; do
    for command in "console enable" "hsm set-address --address 127.$((RANDOM % 200 + 2)).$((RANDOM % 250)).2" "machine restart" up; do
        read -ra words <<<"$command"
        check "${command% --*} works after the running programs' folder was $fate" works_after $fate "${words[@]}"
    done
done
check "a backup is made" back_up
check "a second HSM joins" "$strongroom" hsm create --dir "$dir" --as admin --as-password-file "$password"
check "it signs while either HSM is stopped" signs_while_each_hsm_is_stopped
check "the backup is restored in a new folder" restore
check "the restored key signs" signs
check "the restored key decrypts what was encrypted before" decrypts
finish
