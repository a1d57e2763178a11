using System.Buffers.Binary;
using static Strongroom.HsmHost.RootsOfTrust.Tpm.Tss;

namespace Strongroom.HsmHost.RootsOfTrust.Tpm;

/// <summary>The TPM's RSA endorsement key, and the certificate that the TPM's maker has issued for it (TCG EK Credential Profile).</summary>
internal static unsafe class TpmEndorsement
{
    private const uint CertificateIndex = 0x01C00002;
    private const uint StoredKeyHandle = 0x81010001;
    private const int MaxCertificateLength = 4096;
    private const int MaxReadLength = 512; // TPMs limit the size of one read.

    /// <summary>Returns the certificate in DER, or null if the TPM has none.</summary>
    public static byte[]? ReadCertificate(TpmConnection tpm)
    {
        // Some makers pad the index, so the length comes from the DER header: 0x30 0x82, and two length bytes.
        if (tpm.Find(CertificateIndex) is not { } index || ReadIndex(tpm, index, 0, 4) is not [0x30, 0x82, .. var size])
        {
            return null;
        }

        var length = 4 + BinaryPrimitives.ReadUInt16BigEndian(size);
        if (length > MaxCertificateLength)
        {
            return null;
        }

        var chunks = Enumerable.Range(0, length).Chunk(MaxReadLength);
        return [.. chunks.SelectMany(chunk => ReadIndex(tpm, index, offset: chunk[0], chunk.Length))];
    }

    /// <summary>Decrypts a challenge. The TPM refuses (null) unless it has the endorsement key and this key.</summary>
    public static byte[]? TryOpenChallenge(TpmConnection tpm, uint key, ReadOnlySpan<byte> credential, ReadOnlySpan<byte> seed)
    {
        // The policy of the endorsement key demands the password of the endorsement hierarchy.
        var session = tpm.StartSession(isPolicy: true, TpmConnection.Encrypts.Nothing);
        if (Esys_PolicySecret(tpm.Context, Endorsement, session, Password, None, None, 0, 0, 0, 0, 0, 0) != 0)
        {
            return null;
        }

        var endorsementKey = tpm.Find(StoredKeyHandle) ?? DeriveEndorsementKey(tpm);
        using var tpmCredential = TpmStructures.SizedBuffer(credential);
        using var tpmSeed = TpmStructures.SizedBuffer(seed);
        var code = Esys_ActivateCredential(tpm.Context, key, endorsementKey, Password, session, None, tpmCredential.Span, tpmSeed.Span, out var answer);
        return code == 0 ? TpmStructures.Take(answer) : null;
    }

    // A hardware TPM can need many seconds for this.
    private static uint DeriveEndorsementKey(TpmConnection tpm)
    {
        var empty = TpmStructures.NewEmpty;
        var template = TpmStructures.EndorsementKey();
        tpm.Check(Esys_CreatePrimary(tpm.Context, Endorsement, Password, None, None, empty, template, empty, empty, out var key, null, 0, 0, 0));
        return tpm.UnloadOnDispose(key);
    }

    private static byte[] ReadIndex(TpmConnection tpm, uint index, int offset, int length)
    {
        // The index is passed twice, because it also authorizes its own read.
        tpm.Check(Esys_NV_Read(tpm.Context, index, index, Password, None, None, (ushort)length, (ushort)offset, out var data));
        return TpmStructures.Take(data);
    }
}
