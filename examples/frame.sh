# Every examples/NAME/run sources this file. It gives the example a deployment and a folder, and cleans up at the end.
# - If you have sourced DIR/env of `strongroom quickstart`, the example uses that deployment. Otherwise it creates one.
# - With KEEP=FOLDER, the example works in this new folder, and keeps its files, keys and users.
# - The exit status is 77 if the example can't run on this machine. The last line names the reason.
set -euo pipefail
shopt -s inherit_errexit
here=$(cd "$(dirname "$0")" && pwd)
repository=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
PATH=$PATH:/usr/sbin:/sbin
export AWS_EC2_METADATA_DISABLED=true AWS_PAGER=

# Names of keys and users end with this, so that several runs can share a deployment.
run=$(od -An -N3 -tx1 /dev/urandom | tr -d ' ')

say() { printf '\n== %s\n' "$*"; }
fail() { printf '%s\n' "$*" >&2; exit 1; }
cannot_run() { printf '%s\n' "$*" >&2; exit 77; }

# needs PROBE=PACKAGE…: a probe is a command, or a file pattern with a slash.
needs() {
    local pair missing=()
    for pair in "$@"; do
        case ${pair%%=*} in
            */*) compgen -G "${pair%%=*}" ;;
            *) command -v "${pair%%=*}" ;;
        esac >/dev/null || missing+=("${pair#*=}")
    done
    [ ${#missing[@]} -eq 0 ] || cannot_run "This example needs more programs. Run: apt-get install --no-install-recommends ${missing[*]}"
}

# at_end COMMAND…: runs the command when the example ends. The last one given runs first.
endings=()
at_end() { endings=("$(printf '%q ' "$@")" "${endings[@]}"); }
unless_kept() { [ -n "${KEEP:-}" ] || at_end "$@"; }
end() {
    local status=$? ending
    for ending in "${endings[@]}"; do eval "$ending" >/dev/null 2>&1 || true; done
    exit "$status"
}
trap end EXIT

# new_deployment DIR [OPTION…]
new_deployment() {
    at_end "$repository/strongroom" stop --dir "$1"
    "$repository/strongroom" quickstart --dir "$@" >"$work/quickstart.log" 2>&1 || fail "$(cat "$work/quickstart.log")"
}

enter_folder() {
    if [ -n "${KEEP:-}" ]; then mkdir -m 700 "$KEEP" && work=$(cd "$KEEP" && pwd); else work=$(mktemp -d); fi
    unless_kept rm -rf "$work"
    cd "$work"
}

# begin [DIR]: uses the deployment in DIR, or the one whose env is sourced, or a new one.
begin() {
    local dir=${1:-${STRONGROOM_DIR:-}}
    [ -z "$dir" ] || dir=$(cd "$dir" && pwd)
    enter_folder
    if [ -z "$dir" ]; then
        say "Create a deployment"
        new_deployment "${dir:=$work/deployment}"
    fi
    . "$dir/env"
}

# in_background COMMAND…: starts a server, which is stopped at the end. $! is its process id.
in_background() {
    "$@" &
    at_end wait $!
    at_end kill $!
}

# eventually COMMAND…: repeats the command until it succeeds, for up to three minutes.
eventually() {
    local until=$((SECONDS + 180))
    until "$@" >/dev/null 2>&1; do
        [ "$SECONDS" -lt "$until" ] || { "$@"; return; }
        sleep 0.2
    done
}

# shows TEXT COMMAND…: the command must succeed and print the text. Prints the lines that contain it.
shows() {
    local output
    output=$("${@:2}" 2>&1) && grep -F -- "$1" <<<"$output" || fail "Expected success and \"$1\" from: ${*:2}"$'\n'"$output"
}

# refused TEXT COMMAND…: the command must fail and print the text. Prints the first line that contains it.
refused() {
    local output
    ! output=$("${@:2}" 2>&1) && grep -m 1 -F -- "$1" <<<"$output" || fail "Expected a failure and \"$1\" from: ${*:2}"$'\n'"$output"
}

# quietly COMMAND…: prints the command's output only if it fails.
quietly() {
    local output
    output=$("$@" 2>&1) || fail "Failed: $*"$'\n'"$output"
}

free_port() { /usr/bin/python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])'; }

# as_admin COMMAND…: ADMIN_PIN (user:password) names another admin than that of quickstart.
as_admin() { CLOUDHSM_ROLE=admin CLOUDHSM_PIN=${ADMIN_PIN:-admin:$(cat "$STRONGROOM_DIR/customer/admin.password")} "$@"; }

# hsm_commands COMMAND…: runs commands of cloudhsm-cli in one login. Passwords in them don't appear in the list of processes.
hsm_commands() {
    printf '%s\n' "$(login_command)" "$@" | cloudhsm-cli interactive |
        awk -v wanted=$(($# + 1)) '{ print } /"error_code": 0/ { done++ } END { exit done != wanted }'
}
login_command() { echo "login --username ${CLOUDHSM_PIN%%:*} --role $CLOUDHSM_ROLE --password '${CLOUDHSM_PIN#*:}'"; }

# new_user NAME: creates a crypto user, and writes its PIN to the file NAME.pin.
new_user() {
    local user=$1_$run password answer
    password=$(openssl rand -hex 12)
    (umask 077 && echo "$user:$password" >"$work/$1.pin")
    answer=$(as_admin hsm_commands "user create --username $user --role crypto-user --password $password") || fail "Cannot create $user: $answer"
    unless_kept as_admin cloudhsm-cli user delete --username "$user" --role crypto-user
}

# as_user NAME COMMAND…
as_user() { CLOUDHSM_PIN=$(cat "$work/$1.pin") STRONGROOM_PIN=$(cat "$work/$1.pin") "${@:2}"; }

# new_key NAME ec|rsa: generates a signing key that can't leave the HSM. Its label is NAME-$run.
# Writes NAME.key, which contains only the public key and the name of the private key.
new_key() {
    local label=$1-$run size=(--curve secp256r1)
    [ "$2" = ec ] || size=(--modulus-size-bits 3072 --public-exponent 65537)
    unless_kept delete_key "$CLOUDHSM_PIN" "$label"
    quietly hsm_commands \
        "key generate-asymmetric-pair $2 ${size[*]} --public-label $label --private-label $label --private-attributes sign=true extractable=false" \
        "key generate-file --encoding reference-pem --path $1.key --filter attr.label=$label attr.class=private-key"
}
delete_key() { CLOUDHSM_PIN=$1 hsm_commands "key delete --filter attr.label=$2 attr.class="{private,public}-key; }

# with_hsm COMMAND…: runs a program whose OpenSSL signs in the HSM when it gets a file of new_key (docs/use/openssl.md).
with_hsm() {
    OPENSSL_CONF=$repository/examples/openssl-cloudhsm.cnf OPENSSL_MODULES=$(dirname "$STRONGROOM_PKCS11_MODULE")/providers "$@"
}

# kms OPERATION REQUEST: calls the KMS's API, and prints its answer. The AWS CLI does the same, but needs a second to start.
kms() {
    curl --silent --show-error --fail-with-body --noproxy '*' --cacert "$AWS_CA_BUNDLE" --aws-sigv4 "aws:amz:$AWS_REGION:kms" \
        --config <(echo "user = $AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY") --header "X-Amz-Target: TrentService.$1" \
        --header 'Content-Type: application/x-amz-json-1.1' --data "$2" "$AWS_ENDPOINT_URL"
}

# new_kms_key: like `aws kms create-key`. Sets $kms_key to the key's ARN.
new_kms_key() {
    local answer
    answer=$(kms CreateKey "{\"Description\": \"example ${here##*/}\"}") || fail "Cannot create a KMS key: $answer"
    kms_key=$(jq -r .KeyMetadata.Arn <<<"$answer")
    unless_kept kms ScheduleKeyDeletion "{\"KeyId\": \"$kms_key\", \"PendingWindowInDays\": 7}"
}

# new_alias ALIAS: like `aws kms create-alias`, for $kms_key.
new_alias() {
    quietly kms CreateAlias "{\"AliasName\": \"$1\", \"TargetKeyId\": \"$kms_key\"}"
    unless_kept kms DeleteAlias "{\"AliasName\": \"$1\"}"
}
