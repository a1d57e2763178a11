using Strongroom.Hsm.Keys;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Aes;

// CKM_AES_CMAC, PKCS#11 3.2, 6.14.3; SP 800-38B. The result has 16 bytes.
public class AesCmac : MacMechanism
{
    public override ulong Number => Ckm.AesCmac;

    public override string Name => "CKM_AES_CMAC";

    public sealed override KeySizes KeySizes => KeySizes.Aes;

    protected sealed override int FullSize => 16;

    protected sealed override MacStream Start(SecretKey key) => MacStream.AesCmac(key.Value);

    protected sealed override bool AcceptsKey(Use use, ObjectClass objectClass, KeyType type) => objectClass == ObjectClass.SecretKey && type == KeyType.Aes;
}
