#!/usr/bin/env bash
# Verifies offline that the login of an admin or an auditor wrote this folder, and that no file was changed since. Needs OpenSSL 3 and jq.
#   bash verify.sh [ROOT-CERTIFICATE]
# ROOT-CERTIFICATE is your own copy of the ceremony's owner-root.crt. Without it, the copy in the folder is used.
set -euo pipefail
fail() { echo "NOT VERIFIED: $*" >&2; exit 1; }
bytes() { printf '%b' "$(sed 's/../\\x&/g' <<<"$1")"; } # from hexadecimal
seal() { jq -er "$1" seal.json; }

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
folder=$(dirname "$0")
cp "${1:-$folder/owner-root.crt}" "$work/root.crt" || fail "give the ceremony's owner-root.crt as the argument"
cd "$folder"
[ -f seal.json ] || fail "seal.json is missing"
jq -e '.format == 1 and (.head.hsm | test("^hsm-\\w+$")) and (.head.cluster | test("^cluster-\\w+$"))
    and all(.before, .records[]; test("^([0-9a-f]{2})+$")) and (.before | length) == 64
    and all(.head | .reboot, .sequence, .time; type == "number")' seal.json >/dev/null || fail "seal.json is damaged"
hsm=$(seal .head.hsm) cluster=$(seal .head.cluster)

# 1. The root has certified the HSM's key. Evidence is read for years, so the certificate may have expired since.
openssl verify -no_check_time -no-CApath -no-CAstore -CAfile "$work/root.crt" "logs/$hsm/hsm.crt" >/dev/null || fail "the root has not certified $hsm"
openssl x509 -in "logs/$hsm/hsm.crt" -noout -subject -nameopt sep_multiline | grep -x " *CN=HSM:$hsm" >/dev/null || fail "the certificate of $hsm names another HSM"
openssl x509 -in "logs/$hsm/hsm.crt" -noout -pubkey >"$work/hsm.pub"

# 2. The HSM has signed the hash chain of its log over the records in seal.json.
chain=$(seal .before)
for record in $(seal '.records[]'); do
    chain=$(bytes "$chain$record" | openssl dgst -sha256 -r | cut -c 1-64)
done
{
    printf 'strongroom audit head v1\0%s\0%s\0' "$cluster" "$hsm"
    bytes "$(printf '%08x%016x%016x' "$(seal .head.reboot)" "$(seal .head.sequence)" "$(seal .head.time)")$chain"
} >"$work/head"
seal .head.signature | openssl base64 -d -A >"$work/head.sig"
openssl dgst -sha384 -verify "$work/hsm.pub" -signature "$work/head.sig" "$work/head" >/dev/null || fail "$hsm has not signed the records in seal.json"

# 3. The first record is a subject (kind 02) with the role admin (01) or auditor (06). It contains the key of the program that has logged in.
login=$(seal '.records[0]')
case ${login:4:2}${login:14:2} in
    0201) role=admin ;;
    0206) role=auditor ;;
    *) fail "the first record in seal.json is not the login of an admin or an auditor" ;;
esac
admin=$(bytes "${login:82:2*16#${login:80:2}}")
bytes "302a300506032b6570032100${login:16:64}" >"$work/program.der" # an Ed25519 public key (RFC 8410)

# 4. This key has signed SHA256SUMS, and the files match it.
{ echo 'strongroom instance statement v1'; cat SHA256SUMS; } >"$work/sums"
seal .signature | openssl base64 -d -A >"$work/sums.sig"
openssl pkeyutl -verify -pubin -keyform DER -inkey "$work/program.der" -rawin -in "$work/sums" -sigfile "$work/sums.sig" >/dev/null ||
    fail "SHA256SUMS was changed"
while read -r sum name; do
    [ "$(openssl dgst -sha256 -r <"${name#\*}" | cut -c 1-64)" = "$sum" ] || fail "${name#\*} was changed or removed"
done <SHA256SUMS
[ "$(jq -r .cluster evidence.json)" = "$cluster" ] || fail "evidence.json is not about $cluster"

echo "Verified: the $role $admin of $cluster wrote this folder. $hsm signed the login at $(seal '.head.time / 1000000 | floor | todate')."
echo "Root certificate: $(openssl x509 -in "$work/root.crt" -noout -fingerprint -sha256)"
[ $# -gt 0 ] || echo "This root certificate is from the folder itself. Compare its fingerprint with a copy that you trust."
if [ "$(jq .complete evidence.json)" != true ]; then
    echo "The evidence is incomplete. evidence.html lists its gaps."
    exit 2
fi
