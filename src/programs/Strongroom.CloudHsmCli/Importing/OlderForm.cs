using System.Formats.Asn1;
using Strongroom.CloudHsmCli.Shell;

namespace Strongroom.CloudHsmCli.Importing;

/// <summary>
/// Converts a key from the older formats RSAPrivateKey (RFC 8017, A.1.2) and ECPrivateKey (RFC 5915) to PKCS#8. The caller must clear its
/// input. AsnWriter clears its own buffer in Reset.
/// </summary>
internal static class OlderForm
{
    /// <summary>Converts an RSAPrivateKey to PKCS#8.</summary>
    public static byte[] OfRsa(byte[] key) => Wrap(key, algorithm =>
        {
            algorithm.WriteObjectIdentifier("1.2.840.113549.1.1.1");
            algorithm.WriteNull();
        });

    /// <summary>Converts an ECPrivateKey to PKCS#8. The key must name its curve.</summary>
    public static byte[] OfEc(string path, byte[] key)
    {
        var fields = new AsnReader(key, AsnEncodingRules.BER).ReadSequence();
        fields.ReadInteger();
        fields.ReadOctetString();
        var parameters = new Asn1Tag(TagClass.ContextSpecific, 0, isConstructed: true);
        if (!fields.HasData || fields.PeekTag() != parameters)
        {
            throw new CommandRefusedException($"{path} contains an EC key that does not name its curve. {Pkcs8.Conversion(path)}");
        }

        var curve = fields.ReadSequence(parameters).ReadEncodedValue();
        return Wrap(key, algorithm =>
        {
            algorithm.WriteObjectIdentifier("1.2.840.10045.2.1");
            algorithm.WriteEncodedValue(curve.Span);
        });
    }

    private static byte[] Wrap(byte[] key, Action<AsnWriter> writeAlgorithm)
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            writer.WriteInteger(0);
            using (writer.PushSequence())
            {
                writeAlgorithm(writer);
            }

            writer.WriteOctetString(key);
        }

        var encoded = writer.Encode();
        writer.Reset();
        return encoded;
    }
}
