say "XML: sign an invoice, and check with xmlsec"
cat >template.xml <<END
<invoice><amount>100</amount><Signature xmlns="http://www.w3.org/2000/09/xmldsig#">
  <SignedInfo>
    <CanonicalizationMethod Algorithm="http://www.w3.org/2001/10/xml-exc-c14n#"/>
    <SignatureMethod Algorithm="http://www.w3.org/2001/04/xmldsig-more#rsa-sha256"/>
    <Reference URI="">
      <Transforms><Transform Algorithm="http://www.w3.org/2000/09/xmldsig#enveloped-signature"/></Transforms>
      <DigestMethod Algorithm="http://www.w3.org/2001/04/xmlenc#sha256"/>
      <DigestValue/>
    </Reference>
  </SignedInfo>
  <SignatureValue/>
  <KeyInfo><X509Data/></KeyInfo>
</Signature></invoice>
END
# xmlsec 1.2 does not recognize the private keys of a provider, so it uses the engine (docs/use/openssl.md).
OPENSSL_ENGINES=$(dirname "$STRONGROOM_PKCS11_MODULE")/engines \
    xmlsec1 --sign --privkey-openssl-engine "cloudhsm;signer.key,signer.pem" --output invoice.xml template.xml
shows OK xmlsec1 --verify --enabled-key-data x509 --trusted-pem ca.pem invoice.xml
sed 's/>100</>900</' invoice.xml >changed.xml
refused FAIL xmlsec1 --verify --enabled-key-data x509 --trusted-pem ca.pem changed.xml
