using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms.Aes;

// CKM_AES_CMAC, PKCS#11 3.2, 6.14.3; SP 800-38B. The result has 16 bytes.
// The parameter of CKM_AES_CMAC_GENERAL (6.14.2) states the length of the result.
public sealed class AesCmac(ulong number, string name, bool isGeneral = false) : MacMechanism(number, name)
{
    public override KeySizes KeySizes => KeySizes.Aes;

    protected override bool IsGeneral => isGeneral;

    protected override int FullSize => 16;

    protected override MacStream Start(SecretKey key) => MacStream.AesCmac(key.Value);

    protected override bool AcceptsKey(Use use, ObjectClass objectClass, KeyType type) => objectClass == ObjectClass.SecretKey && type == KeyType.Aes;
}
