# shellcheck shell=bash
# The functions of all stories. A story runs in a temporary folder, and ends at the first command that fails.
set -Eeuo pipefail
tools=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source=tests/system/expect.sh
. "$tools/../expect.sh"
STORY_PATIENCE=${STORY_PATIENCE:-300}
PATH=${STRONGROOM_PROGRAMS:-$tools/../../../artifacts/strongroom}:$PATH
work=$(mktemp -d)
network=127.$((RANDOM % 14 + 1)).$((RANDOM % 256))
cd "$work" || exit 1
mkdir -p secrets backups vault/admins shm srv
for name in roots hsm admin alice bob carol dave; do echo "$name-secret-1" >"secrets/$name"; done

clean_up() {
    local file
    for file in "$work"/srv/*/strongroom.json; do strongroom stop --dir "${file%/*}" >/dev/null || true; done
    for file in "$work"/*.pid; do [ ! -e "$file" ] || kill -KILL "$(cat "$file")" || true; done
    rm -rf "$work"
}
trap clean_up EXIT
trap 'echo "failed in line $LINENO of ${BASH_SOURCE[0]##*/}: $BASH_COMMAND" >&2' ERR

entry() { heading=$1 && echo "== $1 ($SECONDS s)"; }

# Runs blocks of the entry, approves their requests, and compares their output with the page.
# Only folders and addresses differ from the page. The last block's output is in the file `out`.
block() { # NUMBER…
    local number commands
    for number; do
        commands=$("$tools/pages.py" "$heading" "$number" | sed -E "s,/(media|mnt|dev)/,$work/,g; s, /srv/, $work/srv/,g; s,10\.0\.0,$network,g") || return
        typed 'cloudhsm-cli() { approved cloudhsm-cli "$@"; };' "$commands" || return
        "$tools/pages.py" "$heading" "$number" out || return
        echo "$heading $number" >>"${RUN_BLOCKS:-/dev/null}"
    done
}

# Approves the requests that wait, as the admins would on their own computers. Fails if there is none.
approve_waiting() { # [OPTION-OF-APPROVE…]
    local code admin
    code=$({ command strongroom approve --key vault/admins/bob.key "$@" </dev/null || true; } | grep -oP '(?<=, code )[0-9-]+') || return
    for admin in alice bob; do command strongroom approve --key "vault/admins/$admin.key" --request "$code" "$@" >&2 || return; done
}

# Repeats a command for as long as it opens a request, in production or in the restored cluster at the address $RESCUE.
approved() { # PROGRAM ARGUMENT…
    until command "$@"; do
        approve_waiting || { [ -n "${RESCUE:-}" ] && approve_waiting --address "$RESCUE"; } || return
    done
}
export -f approve_waiting approved

edit_json() { jq "${@:2}" "$1" >edited && cat edited >"$1"; } # FILE ARGUMENT-OF-JQ…
typed() { "$tools/people.py" "$*" | tee out; }
shows() { grep -qE -- "$1" out; }
lacks() { ! shows "$1"; }
replace_secret() { rm -rf "secrets/$1.old" && mv "secrets/$1" "secrets/$1.old" && mv "secrets/$1.new" "secrets/$1"; }

on() { # MACHINE
    # shellcheck source=/dev/null
    . "$work/srv/$1/env"
    export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=alice:alice-secret-1
}

as() { CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=$1:$(cat "secrets/$1") cloudhsm-cli "${@:2}"; }
hsm() { strongroom status --json | jq -r ".hsms[0].$1" || true; }

# curl needs much less CPU time than the AWS CLI.
kms() { # OPERATION JSON
    curl -sS --fail-with-body --cacert "$AWS_CA_BUNDLE" --aws-sigv4 "aws:amz:$AWS_REGION:kms" --user "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" \
        -H "X-Amz-Target: TrentService.$1" -H 'Content-Type: application/x-amz-json-1.1' -d "$2" "$AWS_ENDPOINT_URL"
}
decrypts() { kms Decrypt "$(cat ciphertext)" | jq -e '., .Plaintext == "b3JkZXJz"'; }
# shellcheck source=/dev/null
with() { (. "$1" && "${@:2}"); } # FILE-WITH-VARIABLES COMMAND…

signs() { # USER
    as "$1" crypto sign ecdsa --key-filter attr.label=orders --hash-function sha256 --data b3JkZXJz | tee answer || return
    jq -r .data.signature answer | /usr/bin/python3 -c '
import base64, sys
raw = base64.b64decode(input())
print(f"asn1=SEQUENCE:s\n[s]\nr=INTEGER:0x{raw[:32].hex()}\ns=INTEGER:0x{raw[32:].hex()}")' >signature.conf
    openssl asn1parse -genconf signature.conf -noout -out signature && printf orders | openssl dgst -sha256 -verify orders.pem -signature signature
}

keys_work() { signs web && eventually decrypts; }

# Creates the machine "a", with a quorum of 2, all protections, and one key each in the cluster and in the KMS.
# $ANSWERS can contain a JSON object with other answers.
set_up() { # ROOT-OF-TRUST [OPTION-OF-INIT…]
    local name key
    for name in admin alice bob; do openssl genpkey -algorithm ed25519 -out "vault/admins/$name.key"; done
    strongroom shares create --out secrets/shares --threshold 2 --holders ana,ben,cem
    cp secrets/shares/share-set.json .
    jq -n --arg root "$1" --argjson more "${ANSWERS:-null}" '{organisation: "Example", ceremony: "vault/roots", ceremony_passphrase_file: "secrets/roots", ca: "vault/ca", mode: "NON_FIPS",
        root_of_trust: $root, hsms: ["local"], admins: ["admin", "alice", "bob"], admin_keys: "vault/admins", applications: ["web"], kms: "local",
        password_files: {admin: "secrets/admin", alice: "secrets/alice", bob: "secrets/bob"}, backups: "backups"}
        + if $root == "file" then {wrap_with_trusted: true, approve_rights: true, named_approvals: true} else {} end
        + if $root == "shares" then {share_set: "secrets/shares"} else {} end + $more' >answers.json
    typed strongroom init --dir srv/a --answers answers.json "${@:2}"
    cp out checklist
    on a
    sed -n 's/^export STRONGROOM_PIN=web://p' srv/a/customer/web.env >secrets/web
    grep '^export AWS_' srv/a/customer/web.env >web.keys
    as web key generate-asymmetric-pair ec --curve secp256r1 --public-label orders.pub --private-label orders --private-attributes sign=true extractable=false >/dev/null
    as web key generate-file --encoding pem --path orders.pem --filter attr.label=orders.pub
    key=$(kms CreateKey '{}' | jq .KeyMetadata.KeyId)
    kms CreateAlias '{"AliasName": "alias/web", "TargetKeyId": '"$key}"
    kms Encrypt '{"KeyId": "alias/web", "Plaintext": "b3JkZXJz"}' | jq '{CiphertextBlob}' >ciphertext
}

# Tests the newest backup with all secrets in a pipe.
piped_test() { cat secrets/{roots,alice,bob,web} "$@" | strongroom backup verify --as alice --as bob --hsm-user web; } # FILE-THAT-OPENS-IT…
