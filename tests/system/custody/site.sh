# shellcheck shell=bash
# Sourced with the arguments DIR SCRATCH. Creates a deployment with the default answers: a quorum and all protections.
set -Eeuo pipefail
export STRONGROOM_DIR=$1 STORY_OUTPUT=said AWS_EC2_METADATA_DISABLED=true
# shellcheck source=tests/system/expect.sh
. "$(dirname "${BASH_SOURCE[0]}")/../expect.sh"
cd "$2"
trap 'echo "line $LINENO failed: $BASH_COMMAND"; cat said' ERR

approve() { # ADMIN…
    local code admin
    code=$(grep -oP -m 1 '(?<=\(code )[0-9-]+' said)
    for admin; do strongroom approve --key "vault/admins/$admin.key" --key-passphrase-file "$admin.secret" --request "$code" >/dev/null; done
}
policy() { jq -n --arg effect "$1" '{Version: "2012-10-17", Statement: [{Effect: $effect, Action: "kms:*", Resource: "*"}]}' >"$1.json"; }
calls() { strongroom trail list --json || [ $? = 2 ]; } # The servers only count a flood of refusals, which is a gap.
logged() { calls | jq -es "any($1)"; }

exec </dev/null
for who in roots hsm admin alice bob; do openssl rand -hex 12 >"$who.secret"; done
mkdir vault offsite
cat >answers.json <<END
{ "organisation": "Example", "ceremony": "vault/roots", "ceremony_passphrase_file": "roots.secret", "ca": "vault/ca", "mode": "NON_FIPS",
  "root_of_trust": "passphrase", "hsm_passphrase_file": "hsm.secret", "hsms": ["local"],
  "admins": ["admin", "alice", "bob"], "admin_keys": "vault/admins", "applications": ["web"], "kms": "local", "backups": "offsite",
  "password_files": { "admin": "admin.secret", "alice": "alice.secret", "bob": "bob.secret" } }
END
strongroom init --answers answers.json >said
# shellcheck source=/dev/null
. "$1/env"
policy Allow
policy Deny
jq -n '{Statement: {Effect: "Allow", Principal: {AWS: "*"}, Action: "sts:AssumeRole"}}' >trust.json
