using System.Security.Cryptography;

namespace Strongroom.Deployment.Setup.Ceremony;

/// <summary>Generates serial numbers for certificates.</summary>
internal static class CertificateSerial
{
    private const int Bytes = 16;

    /// <summary>Returns a positive random number of exactly 16 bytes. RFC 5280 4.1.2.2 allows at most 20 bytes, and
    /// CAs must use at least 64 random bits.</summary>
    public static byte[] Generate()
    {
        var serial = RandomNumberGenerator.GetBytes(Bytes);
        serial[0] = (byte)((serial[0] & 0x7F) | 0x40);
        return serial;
    }
}
