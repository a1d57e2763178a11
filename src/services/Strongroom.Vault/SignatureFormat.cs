using System.Buffers.Text;
using System.Formats.Asn1;
using System.Numerics;
using Strongroom.Files;

namespace Strongroom.Vault;

/// <summary>Converts between the signatures of the KMS and Vault's texts. JWS uses base64url, and has ECDSA's numbers side by side (RFC 7518, 3.4).</summary>
internal sealed class SignatureFormat(SigningKeyType type, JsonObject request)
{
    // The KMS does not rotate asymmetric keys.
    private const string Prefix = "vault:v1:";

    private readonly int _numberSize = (type.CurveBits + 7) / 8;
    private readonly bool _isJws = request.Text("marshaling_algorithm") switch
    {
        null or "" or "asn1" => false,
        "jws" => true,
        var other => throw Parameters.Invalid($"marshaling_algorithm {other} is not supported: use asn1 or jws"),
    };

    private bool IsJwsEcdsa => _isJws && _numberSize > 0;

    public string Write(byte[] signature)
    {
        var bytes = IsJwsEcdsa ? FromDer(signature) : signature;
        return Prefix + (_isJws ? Base64Url.EncodeToString(bytes) : Convert.ToBase64String(bytes));
    }

    /// <returns>Empty if the signature has a length that can't be valid.</returns>
    /// <exception cref="VaultRefusal">The text is not a signature of this engine.</exception>
    public byte[] Read(string text)
    {
        if (!text.StartsWith(Prefix, StringComparison.Ordinal))
        {
            var fault = text.StartsWith("vault:v", StringComparison.Ordinal) ? "the key has only version 1" : "no prefix";
            throw Parameters.Invalid($"invalid signature: {fault}");
        }

        try
        {
            var bytes = _isJws ? Base64Url.DecodeFromChars(text.AsSpan(Prefix.Length)) : TypedBase64.Decode(text[Prefix.Length..]);
            if (!IsJwsEcdsa)
            {
                return bytes;
            }

            return bytes.Length == 2 * _numberSize ? ToDer(bytes) : [];
        }
        catch (FormatException)
        {
            throw Parameters.Invalid("invalid base64 signature value");
        }
    }

    // Returns r followed by s, each padded with leading zeros to the size of the curve.
    private byte[] FromDer(byte[] der)
    {
        var numbers = new AsnReader(der, AsnEncodingRules.DER).ReadSequence();
        var joined = new byte[2 * _numberSize];
        foreach (var end in (int[])[_numberSize, joined.Length])
        {
            var number = numbers.ReadIntegerBytes().Span.TrimStart((byte)0);
            number.CopyTo(joined.AsSpan(end - number.Length));
        }

        return joined;
    }

    private byte[] ToDer(byte[] joined)
    {
        var der = new AsnWriter(AsnEncodingRules.DER);
        using (der.PushSequence())
        {
            foreach (var number in joined.Chunk(_numberSize))
            {
                der.WriteInteger(new BigInteger(number, isUnsigned: true, isBigEndian: true));
            }
        }

        return der.Encode();
    }
}
