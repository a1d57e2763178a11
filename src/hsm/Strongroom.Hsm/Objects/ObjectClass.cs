using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Objects;

/// <summary>CK_OBJECT_CLASS.</summary>
public enum ObjectClass : ulong
{
    Data = Cko.Data,
    Certificate = Cko.Certificate,
    PublicKey = Cko.PublicKey,
    PrivateKey = Cko.PrivateKey,
    SecretKey = Cko.SecretKey,
}
