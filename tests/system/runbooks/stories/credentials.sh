#!/usr/bin/env bash
# One machine: routine tasks, and credentials that leak or expire.
# shellcheck source=tests/system/runbooks/story.sh
. "$(dirname "$0")/../story.sh"
set_up shares

entry "Test a backup"
strongroom backup create --region "$AWS_REGION"
block 1 2

entry "Rotate keys"
epoch=$(hsm epoch)
cp srv/a/kms/identity.sealed identity.old
block 1
[ "$(hsm epoch)" -gt "$epoch" ]
refused differ cmp identity.old srv/a/kms/identity.sealed
block 2
[ "$(grep -c 'every 365 days' out)" -eq 2 ]
block 3
keys_work

entry "A certificate has expired"
# An HSM accepts only a valid certificate. So this one lasts a few seconds, and longer if the machine is too slow for that.
strongroom cluster certificate request --out short.csr
printf '%s\n' '[ca]' database=index serial=serial policy=names unique_subject=no '[names]' commonName=supplied >ca.conf
touch index
for seconds in 3 6 12 24 48 96; do
    openssl ca -batch -notext -config ca.conf -name ca -md sha256 -rand_serial -preserveDN -outdir . -in short.csr -out short.crt \
        -cert vault/ca/customerCA.crt -keyfile vault/ca/customerCA.key -passin file:secrets/roots -enddate "$(date -ud "$seconds seconds" +%y%m%d%H%M%SZ)"
    ! typed strongroom cluster certificate renew --certificate short.crt --trust-anchor vault/ca/customerCA.crt --as alice --as bob || break
done
eventually refused "certificate expired" strongroom status
eventually refused expired signs web
block 1
shows '^cluster .* -1$'
block 2
eventually block 3
keys_work

entry "Renew certificates"
# The job extends the identity CAs only if they expire within 11 years.
for root in vault/roots/*-root.crt; do
    faketime yesterday openssl x509 -in "$root" -key "${root%.crt}.key" -passin file:secrets/roots -days 60 -out "$root"
done
strongroom certificate list --json >dates.old
cat srv/a/endpoint/*.crt >endpoint.old
block 1 2
refused differ cmp endpoint.old <(cat srv/a/endpoint/*.crt)
strongroom certificate list --json | jq -e --slurpfile old dates.old '[.[] | select(.expires | IN($old[0][].expires)) | .certificate] | ., sort == ["endpoint", "endpoint-ca"]'
for root in vault/roots/*-root.crt; do openssl x509 -in "$root" -noout -checkend $((19 * 365 * 86400)); done
keys_work

entry "An admin leaves"
typed strongroom user create carol --role admin --as alice --approval carol.token
strongroom iam user create carol
approved strongroom iam access-key create --user carol >carol.keys
typed strongroom admin create dave
typed strongroom admin create dave --from-file dave.admin --as alice
typed strongroom admin delete carol --as alice
block 1 2
shows dave
lacks carol
refused password typed strongroom kms server list --as carol
refused UnrecognizedClient with ./carol.keys decrypts
typed strongroom kms server list --as dave

entry "The passphrase of the CAs leaks"
echo roots-secret-2 >secrets/roots.new
block 1
replace_secret roots
block 2
for file in vault/{roots,ca}/*.key; do refused 'decrypt|could not' openssl pkey -in "$file" -passin file:secrets/roots.old -noout; done

entry "A share or a passphrase leaks"
typed strongroom root-of-trust set passphrase
echo hsm-secret-2 >secrets/hsm.new
typed strongroom root-of-trust set
replace_secret hsm
block 1
refused "passphrase is wrong" piped_test secrets/hsm.old

entry "An application's credentials leak"
leaked_credentials_fail() { refused UnrecognizedClient with ./web.keys decrypts && refused "password|credentials" signs web; }
with ./web.keys decrypts
signs web
block 1
leaked_credentials_fail
block 2
leaked_credentials_fail
jq -r '.pin | ltrimstr("web:")' web-new.bundle >secrets/web
jq -r '"export AWS_ACCESS_KEY_ID=\(.access_key_id) AWS_SECRET_ACCESS_KEY=\(.secret_access_key)"' web-new.bundle >new.keys
signs web
with ./new.keys decrypts
block 3
shows Sign
shows Decrypt
block 4
shows orders
