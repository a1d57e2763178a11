namespace Strongroom.Hsm.Mechanisms.Des3;

// CKM_DES3_ECB, CKM_DES3_CBC and CKM_DES3_CBC_PAD, PKCS#11 3.2, 6.16.4 to 6.16.6; SP 800-67. In FIPS mode they only
// decrypt (SP 800-131A 2).
public sealed class Des3Cipher(ulong number, string name, bool isCbc, bool pads) : BlockCipherMechanism(number, name)
{
    public override FipsApproval Approval => FipsApproval.Legacy;

    protected override KeyType KeyType => KeyType.Des3;

    protected override CipherAlgorithm Cipher => isCbc ? CipherAlgorithm.Des3Cbc : CipherAlgorithm.Des3Ecb;

    protected override bool Pads => pads;
}
