using System.Numerics;
using Strongroom.Crypto;
using static Strongroom.Devices.Pkcs11.Ck.Attribute;

namespace Strongroom.Migration.Tokens;

/// <summary>The RSA sizes and the curves that Strongroom accepts. The HSM does not say why it refuses a wrapped key.</summary>
internal static class KeyLimits
{
    private const byte ObjectIdentifierTag = 6;

    /// <summary>Returns why Strongroom can't store the key, or null.</summary>
    public static string? FindObstacle(ObjectAttributes key)
    {
        var bits = BitsOf(key);
        if (key is { KeyType: Ck.KeyType.Rsa, Class: Ck.Class.PrivateKey } && bits > 0 && bits != SupportedBits(key))
        {
            return $"Strongroom does not support RSA keys of {bits} bits";
        }

        return HasUnsupportedCurve(key) ? $"Strongroom does not support its curve, only {string.Join(", ", EcCurve.All)}" : null;
    }

    public static bool HasUnsupportedCurve(ObjectAttributes key) =>
        key.KeyType == Ck.KeyType.Ec && key[EcParameters] is [ObjectIdentifierTag, ..] curve && EcCurve.FromOid(curve) is null;

    /// <summary>Rounds an RSA key's size up to a supported one: 2048 to 4096 in steps of 256, or 8192.</summary>
    public static long SupportedBits(ObjectAttributes key) => BitsOf(key) <= 4096 ? Math.Max(2048, (BitsOf(key) + 255) / 256 * 256) : 8192;

    private static long BitsOf(ObjectAttributes key) => new BigInteger(key[Modulus], isUnsigned: true, isBigEndian: true).GetBitLength();
}
