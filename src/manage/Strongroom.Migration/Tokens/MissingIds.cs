using System.Security.Cryptography.X509Certificates;
using Strongroom.Files;
using Strongroom.KeyFiles;
using Strongroom.Pkcs11;
using static Strongroom.Devices.Pkcs11.Ck.Attribute;

namespace Strongroom.Migration.Tokens;

/// <summary>In Strongroom, the copies of key pairs and certificates that have no id get the id from their public key.</summary>
internal static class MissingIds
{
    public static bool Applies(ObjectAttributes item) => item[Id] is [] && item.Class is Ck.Class.PrivateKey or Ck.Class.PublicKey or Ck.Class.Certificate;

    /// <summary>Returns the object with the id for the template of its copy.</summary>
    public static TokenObject Fill(TokenObject item)
    {
        if (!Applies(item.Attributes))
        {
            return item;
        }

        var attributes = new ObjectAttributes().CopyFrom(item.Attributes, item.Attributes.Values.Keys);
        return item with { Attributes = attributes.Set(Id, item.IsKey ? KeyPairId.CreateProvisional() : FromPublicKey(item)) };
    }

    /// <summary>Sets the id of a new key if an HSM of 0.11.0 has kept the provisional one.</summary>
    public static void ReplaceProvisional(TokenObject copy)
    {
        if (KeyPairId.IsProvisional(copy.Attributes[Id]))
        {
            copy.Owner.TrySet(copy.Handle, new ObjectAttributes().Set(Id, FromPublicKey(copy)));
        }
    }

    /// <summary>Whether an object in Strongroom can be the copy of one without an id.</summary>
    public static bool HasNoChosenId(TokenObject copy) =>
        copy.Attributes[Id] is [] || KeyPairId.IsProvisional(copy.Attributes[Id]) || copy.Attributes[Id].SequenceEqual(FromPublicKey(copy));

    // Empty for a certificate that can't be parsed.
    private static byte[] FromPublicKey(TokenObject item)
    {
        const Ck.Attribute PublicKeyInfo = (Ck.Attribute)Cka.PublicKeyInfo;
        if (item.IsKey)
        {
            return KeyPairId.Of(item.Owner.Read(item.Handle, PublicKeyInfo)[PublicKeyInfo]);
        }

        try
        {
            using var certificate = X509CertificateLoader.LoadCertificate(item.Attributes[Value]);
            return KeyPairId.Of(FileKey.PublicKeyOf(certificate, keys: []));
        }
        catch (CryptographicException)
        {
            return [];
        }
    }
}
