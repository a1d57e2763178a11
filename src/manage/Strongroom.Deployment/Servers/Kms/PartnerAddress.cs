using System.Formats.Cbor;

namespace Strongroom.Deployment.Servers.Kms;

/// <summary>The address of another deployment: a signature of 64 bytes, and then <c>[1, public key, …]</c>. The HSM verifies the signature.</summary>
public static class PartnerAddress
{
    private const int SignatureSize = 64;
    private const int KeySize = 32;

    /// <summary>Returns the key that identifies the partner deployment, for the admins who approve it.</summary>
    public static byte[] KeyOf(byte[] address)
    {
        try
        {
            var reader = new CborReader(address.AsMemory(SignatureSize));
            reader.ReadStartArray();
            if (reader.ReadInt32() == 1 && reader.ReadByteString() is { Length: KeySize } key)
            {
                return key;
            }
        }
        catch (Exception broken) when (broken is CborContentException or InvalidOperationException or OverflowException or ArgumentException)
        {
            // The refusal follows.
        }

        throw new RefusalException("The file's key address is damaged.", "Run `strongroom kms address export` in the other cluster again.");
    }
}
