using static Strongroom.Devices.Pkcs11.Ck.Attribute;

namespace Strongroom.Migration.Tokens;

/// <summary>The public key object that applications expect next to a private key.</summary>
internal static class PublicHalf
{
    /// <summary>Returns a public key's template, with the private key's label and id, and the matching uses.</summary>
    public static ObjectAttributes Template(ObjectAttributes privateKey) =>
        ObjectAttributes
            .Of(Ck.Class.PublicKey, privateKey.KeyType)
            .SetTrue(Token)
            .Set(Private, false) // OpenSSH lists keys before it logs in.
            .CopyFrom(privateKey, Label, Id)
            .Set(Verify, privateKey.IsTrue(Sign))
            .Set(Encrypt, privateKey.IsTrue(Decrypt))
            .Set(Wrap, privateKey.IsTrue(Unwrap));

    /// <summary>Creates the public key of a private key in Strongroom, unless it exists.</summary>
    public static void Ensure(Pkcs11Token token, ulong privateKey, bool onlyVerifies = false)
    {
        var key = TokenObject.Read(token, privateKey).Attributes;
        if (token.Find(ObjectAttributes.Of(Ck.Class.PublicKey).SetTrue(Token).CopyFrom(key, Label, Id, Modulus, EcPoint)) is [])
        {
            var template = onlyVerifies ? Template(key).SetTrue(Verify).Set(Encrypt, false) : Template(key);
            token.Create(template.CopyFrom(key, Modulus, PublicExponent, EcParameters, EcPoint));
        }
    }
}
