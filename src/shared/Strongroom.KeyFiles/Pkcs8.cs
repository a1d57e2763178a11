using System.Formats.Asn1;

namespace Strongroom.KeyFiles;

/// <summary>Every private key is sent to the HSM as PKCS#8 (RFC 5958).</summary>
internal static class Pkcs8
{
    internal const string Rsa = "1.2.840.113549.1.1.1";
    internal const string RsaPss = "1.2.840.113549.1.1.10";
    internal const string Ec = "1.2.840.10045.2.1";
    internal const string Ed25519 = "1.3.101.112";
    internal const string X25519 = "1.3.101.110";

    /// <summary>Encodes the raw bytes of an Ed25519 or X25519 key (RFC 8410, section 7).</summary>
    internal static byte[] Encode25519(string algorithm, ReadOnlySpan<byte> key)
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            writer.WriteInteger(0);
            using (writer.PushSequence())
            {
                writer.WriteObjectIdentifier(algorithm);
            }

            using (writer.PushOctetString())
            {
                writer.WriteOctetString(key);
            }
        }

        var encoded = writer.Encode();
        writer.Reset(); // clears the writer's buffer
        return encoded;
    }
}
