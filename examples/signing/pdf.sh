say "PDF: sign with a timestamp, and check with Poppler"
cat >timestamps.cnf <<END
[tsa]
default_tsa = clock
[clock]
serial = timestamps.serial
signer_cert = clock.pem
signer_key = clock.key
signer_digest = sha256
digests = sha256
default_policy = 1.2.3.4.1
END
jars=$(printf '/usr/share/java/%s.jar:' pdfbox2 fontbox2 commons-logging bcprov bcpkix bcutil)
# For a public timestamp authority, the last argument is: curl --data-binary @- -H Content-Type:application/timestamp-query URL
with_hsm java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$jars" "$here/SignPdf.java" "$here/contract.pdf" contract.pdf \
    "openssl cms -sign -cades -binary -nosmimecap -signer signer.pem -inkey signer.key -outform DER" \
    "openssl ts -reply -config timestamps.cnf -queryfile /dev/stdin 2>timestamps.log"

mkdir reader
certutil -N -d sql:reader --empty-password
certutil -A -d sql:reader -n ca -t CT,C,C -i ca.pem
pdfsig -nssdir sql:reader contract.pdf >pdfsig.txt
for line in "Total document signed" "Signature is Valid" "Certificate is Trusted"; do shows "$line" cat pdfsig.txt; done
LC_ALL=C sed 's/100 euros/900 euros/' contract.pdf >changed.pdf
{ pdfsig -nssdir sql:reader changed.pdf || true; } | shows "Digest Mismatch" cat

# Poppler does not check timestamps. The timestamp is the last element of the signature, and it covers the signature's value.
quietly pdfsig -dump contract.pdf
openssl asn1parse -inform DER -in contract.pdf.sig0 >signature.txt 2>&1 || true # zeros follow the signature
openssl asn1parse -inform DER -in contract.pdf.sig0 -noout -out timestamp.der -strparse "$(grep -A 2 timeStampToken signature.txt | tail -n 1 | cut -d: -f1 | tr -d ' ')"
value=$(grep -B 3 timeStampToken signature.txt | head -n 1 | sed 's/.*://')
shows "Verification: OK" openssl ts -verify -token_in -in timestamp.der -data <(basenc -d --base16 <<<"$value") -CAfile ca.pem
