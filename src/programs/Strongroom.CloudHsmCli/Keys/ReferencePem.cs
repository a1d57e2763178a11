using System.Buffers.Binary;
using System.Formats.Asn1;
using System.Numerics;
using System.Security.Cryptography;

namespace Strongroom.CloudHsmCli.Keys;

/// <summary>
/// Writes a PEM file for a private key in the HSM. The public part in the file is real, and the private part is a reference to the key in
/// the HSM. The OpenSSL engine (native/openssl-engine/reference.h) and the OpenSSL provider read it. CloudHSM's own format is not published. OpenSSL
/// loads our file like any other, but only our engine and provider can use the key.
/// </summary>
internal static class ReferencePem
{
    private const string Rsa = "1.2.840.113549.1.1.1";
    private const string Ec = "1.2.840.10045.2.1";
    private const string EcLabel = "EC PRIVATE KEY";
    private const int HandleOffset = 24;
    private const int FillerBits = 96 * 8;

    /// <param name="publicKeyInfo">The key's SubjectPublicKeyInfo (RFC 5280, 4.1) in DER.</param>
    /// <param name="legacy">Uses the old EC format. Software that signs with it gets invalid signatures.</param>
    /// <returns>An RSA PRIVATE KEY (RFC 8017, A.1.2) or an EC PRIVATE KEY (RFC 5915). Null for other types of keys.</returns>
    public static string? Write(ulong handle, ReadOnlyMemory<byte> publicKeyInfo, bool legacy)
    {
        var info = new AsnReader(publicKeyInfo, AsnEncodingRules.DER).ReadSequence();
        var algorithm = info.ReadSequence();
        var kind = algorithm.ReadObjectIdentifier();
        var publicKey = info.ReadBitString(out _);
        return kind switch
        {
            Rsa => ToPem("RSA PRIVATE KEY", EncodeRsaKey(handle, publicKey)),
            Ec => ToPem(
                EcLabel,
                EncodeEcKey(legacy ? EncodeHandle(handle) : UnusableScalar(handle, publicKeyInfo.Span), algorithm.ReadEncodedValue(), publicKey)
            ),
            _ => null,
        };
    }

    /// <summary>Whether a result of <see cref="Write"/> is for an EC key.</summary>
    public static bool IsEc(string pem) => pem[PemEncoding.Find(pem).Label] == EcLabel;

    private static AsnWriter EncodeRsaKey(ulong handle, byte[] publicKey)
    {
        var numbers = new AsnReader(publicKey, AsnEncodingRules.DER).ReadSequence();
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            writer.WriteInteger(0); // version
            writer.WriteInteger(numbers.ReadInteger()); // modulus
            writer.WriteInteger(numbers.ReadInteger()); // public exponent
            writer.WriteIntegerUnsigned(EncodeHandle(handle)); // in place of the private exponent

            // The primes, their exponents and the coefficient. The primes are even, so that software that uses this as a real key fails
            // instead of creating wrong signatures.
            foreach (var number in (ReadOnlySpan<int>)[4, 4, 1, 1, 1])
            {
                writer.WriteInteger(number);
            }
        }

        return writer;
    }

    private static AsnWriter EncodeEcKey(byte[] scalar, ReadOnlyMemory<byte> curve, byte[] point)
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            writer.WriteInteger(1); // The version of ECPrivateKey (RFC 5915).
            writer.WriteOctetString(scalar);
            using (writer.PushSequence(new Asn1Tag(TagClass.ContextSpecific, 0)))
            {
                writer.WriteEncodedValue(curve.Span);
            }

            using (writer.PushSequence(new Asn1Tag(TagClass.ContextSpecific, 1)))
            {
                writer.WriteBitString(point);
            }
        }

        return writer;
    }

    // Returns a fake private scalar: the encoded handle, followed by filler bits. OpenSSL can load it, but not use it:
    // - It has over 96 bytes, so signing is refused.
    // - It is a multiple of the curve's order, so key agreement fails.
    private static byte[] UnusableScalar(ulong handle, ReadOnlySpan<byte> publicKeyInfo)
    {
        using var key = ECDsa.Create();
        key.ImportSubjectPublicKeyInfo(publicKeyInfo, out _);
        var order = new BigInteger(key.ExportExplicitParameters(includePrivateParameters: false).Curve.Order, isUnsigned: true, isBigEndian: true);
        var number = new BigInteger(EncodeHandle(handle), isUnsigned: true, isBigEndian: true) << FillerBits;
        var nextMultiple = number + order - (number % order);
        return nextMultiple.ToByteArray(isUnsigned: true, isBigEndian: true);
    }

    // Returns the number that stands in for the private key: a marker, zeros, and the handle.
    private static byte[] EncodeHandle(ulong handle)
    {
        var number = new byte[HandleOffset + sizeof(ulong)];
        "strongroom-key-1"u8.CopyTo(number);
        BinaryPrimitives.WriteUInt64BigEndian(number.AsSpan(HandleOffset), handle);
        return number;
    }

    private static string ToPem(string label, AsnWriter key) => PemEncoding.WriteString(label, key.Encode()) + "\n";
}
