using System.Buffers.Binary;
using System.Formats.Asn1;
using System.Security.Cryptography;

namespace Strongroom.CloudHsmCli.Keys;

/// <summary>
/// A PEM block that names a private key of any type and contains its public key. The OpenSSL provider reads it
/// (native/openssl-provider/reference_der.h), so a server can load its key while the HSM is down.
/// </summary>
internal static class KeyReferencePem
{
    /// <param name="publicKeyInfo">The key's SubjectPublicKeyInfo (RFC 5280, 4.1) in DER.</param>
    public static string Write(ulong handle, ReadOnlySpan<byte> publicKeyInfo)
    {
        Span<byte> number = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(number, handle);
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            writer.WriteCharacterString(UniversalTagNumber.UTF8String, "strongroom-key-1");
            writer.WriteOctetString(number);
            writer.WriteEncodedValue(publicKeyInfo);
        }

        return PemEncoding.WriteString("CLOUDHSM KEY REFERENCE", writer.Encode()) + "\n";
    }
}
