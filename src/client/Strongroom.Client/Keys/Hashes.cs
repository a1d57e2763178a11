using System.Formats.Asn1;
using Strongroom.Pkcs11;

namespace Strongroom.Client.Keys;

/// <summary>The PKCS#11 numbers for a .NET hash algorithm.</summary>
/// <param name="Mechanism">CKM_…</param>
/// <param name="Mgf">CKG_MGF1_… with this hash.</param>
/// <param name="Size">Length of a digest in bytes.</param>
/// <param name="Oid">Object identifier for a DigestInfo.</param>
internal sealed record Hashes(ulong Mechanism, ulong Mgf, int Size, string Oid)
{
    private static readonly Dictionary<string, Hashes> ByName = new()
    {
        ["SHA1"] = new(Ckm.Sha1, Ckg.Mgf1Sha1, 20, "1.3.14.3.2.26"),
        ["SHA256"] = new(Ckm.Sha256, Ckg.Mgf1Sha256, 32, "2.16.840.1.101.3.4.2.1"),
        ["SHA384"] = new(Ckm.Sha384, Ckg.Mgf1Sha384, 48, "2.16.840.1.101.3.4.2.2"),
        ["SHA512"] = new(Ckm.Sha512, Ckg.Mgf1Sha512, 64, "2.16.840.1.101.3.4.2.3"),
    };

    /// <exception cref="CryptographicException">HSMs do not support this hash with RSA.</exception>
    public static Hashes Of(HashAlgorithmName name) =>
        name.Name is { } text && ByName.TryGetValue(text, out var hash)
            ? hash
            : throw new CryptographicException($"The hash {name.Name} can't be used with a key in an HSM.");

    /// <summary>Returns the DigestInfo that RSASSA-PKCS1-v1_5 signs (RFC 8017, section 9.2).</summary>
    public byte[] EncodeDigestInfo(ReadOnlySpan<byte> digest)
    {
        var der = new AsnWriter(AsnEncodingRules.DER);
        using (der.PushSequence())
        {
            using (der.PushSequence())
            {
                der.WriteObjectIdentifier(Oid);
                der.WriteNull();
            }

            der.WriteOctetString(digest);
        }

        return der.Encode();
    }
}
