# Debian, RPM and Git use OpenPGP. GnuPG sees the signer's key as a smart card, through gnupg-pkcs11-scd.
[ ! -e signer.gpg ] || return 0
say "OpenPGP: let GnuPG use the signer's key"
# gnupg-pkcs11-scd finds keys by their certificates.
id=$(cloudhsm-cli key list --verbose --filter "attr.label=signer-$run" attr.class=private-key | sed -n 's/.*"id": "0x\(.*\)".*/\1/p')
token() { pkcs11-tool --module "$STRONGROOM_PKCS11_MODULE" --login --pin env:STRONGROOM_PIN "$@"; }
openssl x509 -in signer.pem -outform DER -out signer.der
quietly token --write-object signer.der --type cert --id "$id" --label "signer-$run"
unless_kept token --delete-object --type cert --id "$id"

export GNUPGHOME=$work/gnupg
mkdir -m 700 gnupg
printf 'providers strongroom\nprovider-strongroom-library %s\n' "$STRONGROOM_PKCS11_MODULE" >gnupg/gnupg-pkcs11-scd.conf
printf 'scdaemon-program %s\npinentry-program %s\n' "$(command -v gnupg-pkcs11-scd)" "$here/pinentry" >gnupg/gpg-agent.conf
at_end gpgconf --kill all
grip=$(gpg-connect-agent 'SCD LEARN --force' /bye 2>/dev/null | awk -v id="${id^^}" '$2 == "KEYPAIRINFO" && $4 ~ id "$" { print $3 }')
quietly gpg-connect-agent 'LEARN --sendinfo' /bye
quietly gpg --batch --generate-key <<END
Key-Type: RSA
Key-Grip: $grip
Key-Usage: sign
Name-Real: Example Signer
Name-Email: signer@example.test
END
gpg --export >signer.gpg
gpg --export --armor >signer.asc
