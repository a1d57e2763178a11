#!/usr/bin/env bash
# cli.sh DIR: runs cloudhsm-cli and the configure tools for Windows under Wine, against the running quickstart deployment in DIR.
set -euo pipefail
here=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
"$here/../../../packaging/windows-programs"
# shellcheck source=/dev/null
. "$1/env"
. "$here/cli-checks.sh"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

admin=admin:$(cat "$STRONGROOM_DIR/customer/admin.password")
read -r address ca < <(python3 -c 'import json, sys
cluster = json.load(sys.stdin)["clusters"][0]
print("{address}:{port}".format(**cluster["hsms"][0]), cluster["ca_file"])' <"$STRONGROOM_CLI_CONFIG")
export admin address
cp "$ca" ca.crt
echo message >message
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=client -keyout client.key -out client.crt 2>/dev/null
openssl x509 -in ca.crt -key client.key -out same-name.crt
as_admin cloudhsm-cli user create --username umlaut --role crypto-user --password $'gr\xc3\xbcn-password' >/dev/null

check "all checks ran under Wine" "" "$here/wine" bash "$here/cli-in-wine.sh"

verify() {
    sed -n 's/.*"signature": "\(.*\)".*/\1/p' session | base64 -d >signature
    openssl dgst -sha256 -verify public.pem -signature signature message
}
check "OpenSSL verifies the signature" "Verified OK" verify
check "Linux reads the label" $'"label": "\xe9\x8d\xb5"' cloudhsm-cli key list
check "Linux verifies the exported audit log" '"intact": true' as_admin cloudhsm-cli audit verify --path export

cat results
echo "$(grep -c '^ok' results) passed, $(grep -c '^FAILED' results) failed"
! grep -q '^FAILED' results
