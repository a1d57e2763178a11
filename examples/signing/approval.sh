say "Approval: a release key that signs only when two people agree"
# A token is valid only in the login that asked for it, so one cloudhsm-cli stays logged in.
log_in() {
    coproc cli { cloudhsm-cli interactive 2>/dev/null; }
    hsm "$(as_user "$1" login_command)" >/dev/null
}
log_out() { local pid=$cli_PID; echo quit >&"${cli[1]}"; wait "$pid" || true; }
hsm() {
    local line answer=
    echo "$*" >&"${cli[1]}"
    while IFS= read -r line <&"${cli[0]}"; do
        answer+=$line
        [ "$line" != '}' ] || break
    done
    echo "$answer"
    [[ $answer == *'"error_code": 0'* ]]
}
approve() { quietly strongroom approve "$1" --as "$2_$run" --key "$2.approver" --yes; }

for person in alice bob; do
    new_user $person
    openssl genrsa -out $person.approver 2048 # in production, each person keeps this key on their own computer
    openssl pkey -in $person.approver -pubout -out $person.pub
    log_in $person
    quietly hsm quorum token-sign generate --service registration --token $person.token
    approve $person.token $person
    quietly hsm user change-quorum token-sign register --public-key $person.pub --signed-token $person.token
    log_out
done

release=("attr.label=release-$run" attr.class=private-key)
log_in alice
quietly hsm key generate-asymmetric-pair ec --curve secp256r1 --public-label "release-$run" --private-label "release-$run" \
    --private-attributes sign=true extractable=false --share-crypto-users "bob_$run" --use-private-key-quorum-value 2 --manage-private-key-quorum-value 2
unless_kept delete_key "$(cat alice.pin)" "release-$run"
quietly hsm key generate-file --encoding pem --path release.pub --filter "attr.label=release-$run" attr.class=public-key

sha256sum ./*.pem >SHA256SUMS
sign=(crypto sign ecdsa --key-filter "${release[@]}" --hash-function sha256 --data-path SHA256SUMS)
refused "approval is required" hsm "${sign[@]}"
quietly hsm quorum token-sign generate --service key-usage --token release.token --filter "${release[@]}"
approve release.token alice
approve release.token bob
hsm "${sign[@]}" --approval release.token >signed.json
signature=$(jq -r .data.signature signed.json | base64 -d | basenc --base16 -w 0)
# The HSM returns the two numbers of the signature side by side. OpenSSL expects DER.
openssl asn1parse -noout -out SHA256SUMS.sig -genconf <(printf 'asn1=SEQUENCE:s\n[s]\nr=INTEGER:0x%s\ns=INTEGER:0x%s\n' "${signature:0:64}" "${signature:64}")
shows "Verified OK" openssl dgst -sha256 -verify release.pub -signature SHA256SUMS.sig SHA256SUMS
refused "Quorum Failed" hsm "${sign[@]}" --approval release.token
log_out
