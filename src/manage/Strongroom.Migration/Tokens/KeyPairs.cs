using System.Security.Cryptography.X509Certificates;
using static Strongroom.Devices.Pkcs11.Ck.Attribute;

namespace Strongroom.Migration.Tokens;

/// <summary>Finds the private key of a public key or certificate. Applications pair them by id, or else by label, but neither has to be unique.</summary>
internal sealed class KeyPairs
{
    // Tokens put different headers before a modulus or a point, so only the last bytes are compared.
    private const int ComparedLength = 28;

    // Each key is listed under its id and its label: once with its public value, and once with null for "any value".
    private readonly Dictionary<(Ck.Attribute, string, string?), List<PrivateKey>> _byName = [];

    /// <summary>Records a private key after its migration, so that its public key and certificates can find it.</summary>
    /// <param name="copy">The key's copy, or null. Strongroom's private EC keys show their public point. Those of other tokens usually don't.</param>
    /// <param name="obstacle">Why the key's public key and certificates must stay, or null.</param>
    public void Add(ObjectAttributes key, ObjectAttributes? copy, string? obstacle)
    {
        var entry = new PrivateKey(key, PublicValueOf(key) ?? (copy is null ? null : PublicValueOf(copy)), obstacle);

        // Index the key by id and by label: once with its public value, and once with null for any value.
        var names =
            from type in new[] { Id, Label }
            where key[type] is not []
            from value in new[] { null, entry.PublicValue }.Distinct()
            select (type, Convert.ToHexString(key[type]), value);
        foreach (var name in names)
        {
            _byName.TryAdd(name, []);
            _byName[name].Add(entry);
        }
    }

    /// <summary>Returns why an object must stay with its private key, or null.</summary>
    public string? FindObstacle(ObjectAttributes item)
    {
        var nameType = item[Id] is [] ? Label : Id;
        var nameHex = Convert.ToHexString(item[nameType]);
        var followsPrivateKey = item.Class is Ck.Class.PublicKey or Ck.Class.Certificate;
        if (!followsPrivateKey || !_byName.TryGetValue((nameType, nameHex, null), out var keys))
        {
            return null;
        }

        // Prefer a key with the same public value, then one whose value is unknown, then one with the same label.
        // Among equally likely keys, prefer one with an obstacle, so that the object stays.
        var publicValue = item.Class == Ck.Class.Certificate ? PublicValueOf(item[Value]) : PublicValueOf(item);
        var candidates = _byName.GetValueOrDefault((nameType, nameHex, publicValue), keys);
        var likeliest = candidates.MaxBy(key => (key.PublicValue is null, key.Attributes[Label].SequenceEqual(item[Label]), key.Obstacle is not null));
        return likeliest!.Obstacle;
    }

    private static string? LastBytesInHex(byte[] value) => value.Length < ComparedLength ? null : Convert.ToHexString(value.AsSpan(^ComparedLength));

    private static string? PublicValueOf(ObjectAttributes key) => LastBytesInHex(key[Modulus]) ?? LastBytesInHex(key[EcPoint]);

    private static string? PublicValueOf(byte[] certificate)
    {
        try
        {
            using var parsed = X509CertificateLoader.LoadCertificate(certificate);
            using var rsa = parsed.GetRSAPublicKey();
            return LastBytesInHex(rsa?.ExportParameters(false).Modulus ?? parsed.GetPublicKey());
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    private sealed record PrivateKey(ObjectAttributes Attributes, string? PublicValue, string? Obstacle);
}
