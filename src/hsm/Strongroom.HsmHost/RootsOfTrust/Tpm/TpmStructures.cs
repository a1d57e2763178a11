using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Strongroom.HsmHost.RootsOfTrust.Tpm;

/// <summary>The C structures that tpm2-tss takes and returns.</summary>
/// <remarks>They have large unions, so libtss2-mu fills them from the wire format (TPM 2.0 Library, part 2).</remarks>
internal static unsafe class TpmStructures
{
    // Larger than each structure that is used here.
    private const int StructureSize = 1024;

    /// <summary>An empty TPM2B or TPML of any type.</summary>
    public static byte[] NewEmpty => new byte[StructureSize];

    /// <summary>
    /// A storage key: ECC P-256, SHA-256, AES-128-CFB; fixedTPM, fixedParent, sensitiveDataOrigin, userWithAuth, noDA, restricted, decrypt.
    /// </summary>
    public static byte[] StorageKey() => ParsePublicArea("0023" + "000B" + "00030472" + "0000" + "000600800043" + "0010" + "0003" + "0010" + "00000000");

    /// <summary>
    /// A key that signs only what the TPM itself has produced: ECDSA, P-256, SHA-256; fixedTPM, fixedParent, sensitiveDataOrigin, userWithAuth,
    /// noDA, restricted, sign. The TPM derives a different key for each value of <paramref name="unique"/>, which has 32 bytes.
    /// </summary>
    public static byte[] AttestationKey(ReadOnlySpan<byte> unique) =>
        ParsePublicArea("0023" + "000B" + "00050472" + "0000" + "0010" + "0018000B" + "0003" + "0010" + "0020" + Convert.ToHexString(unique) + "0000");

    /// <summary>The RSA endorsement key: template L-1 of the TCG EK Credential Profile.</summary>
    public static byte[] EndorsementKey()
    {
        const string Policy = "837197674484B3F81A90CC8D46A5D724FD52D76E06520B64F2A1DA1B331469AA";
        return ParsePublicArea("0001" + "000B" + "000300B2" + "0020" + Policy + "000600800043" + "0010" + "0800" + "00000000" + "0100" + new string('0', 512));
    }

    /// <summary>Returns the coordinates of an <see cref="AttestationKey"/>, and frees its TPM2B_PUBLIC.</summary>
    public static (byte[] X, byte[] Y) TakePoint(byte* publicPart)
    {
        const int PointAt = 22; // After the size and the template's fixed fields.
        var wire = NewEmpty;
        var code = Tss.Tss2_MU_TPM2B_PUBLIC_Marshal(publicPart, wire, (nuint)wire.Length, 0);
        Tss.Esys_Free(publicPart);
        Check(code);
        return ReadTwoSizedBuffers(wire.AsSpan(PointAt));
    }

    /// <summary>Returns the two numbers of an ECDSA signature, and frees its TPMT_SIGNATURE.</summary>
    public static (byte[] R, byte[] S) TakeSignature(byte* signature)
    {
        const int NumbersAt = 4; // After the ids of the signature and hash algorithms.
        var wire = NewEmpty;
        var code = Tss.Tss2_MU_TPMT_SIGNATURE_Marshal(signature, wire, (nuint)wire.Length, 0);
        Tss.Esys_Free(signature);
        Check(code);
        return ReadTwoSizedBuffers(wire.AsSpan(NumbersAt));
    }

    /// <summary>Sealed data that only a policy opens: fixedTPM, fixedParent, adminWithPolicy, noDA.</summary>
    /// <remarks>Fields: keyed hash, SHA-256, attributes, policy size and digest, no scheme, no unique.</remarks>
    public static byte[] SealedData(ReadOnlySpan<byte> policy) =>
        ParsePublicArea("0008" + "000B" + "00000492" + "0020" + Convert.ToHexString(policy) + "0010" + "0000");

    /// <summary>The TPM2B_NV_PUBLIC of an 8-byte counter that needs a password: authWrite, authRead, noDA.</summary>
    public static byte[] Counter(uint index)
    {
        // Size, index, SHA-256, attributes, no policy, size of the data.
        var wire = Convert.FromHexString($"000E{index:X8}" + "000B" + "02040014" + "0000" + "0008");
        var structure = NewEmpty;
        Check(Tss.Tss2_MU_TPM2B_NV_PUBLIC_Unmarshal(wire, (nuint)wire.Length, 0, structure));
        return structure;
    }

    /// <summary>A selection of PCRs in the SHA-256 bank.</summary>
    public static byte[] Pcrs(IEnumerable<int> pcrs)
    {
        var bits = pcrs.Distinct().Sum(pcr => 1 << pcr);

        // TPML_PCR_SELECTION: one selection, SHA-256 (0x000B), a bitmap of 3 bytes.
        byte[] wire = [0, 0, 0, 1, 0, 0x0B, 3, (byte)bits, (byte)(bits >> 8), (byte)(bits >> 16)];
        var structure = NewEmpty;
        Check(Tss.Tss2_MU_TPML_PCR_SELECTION_Unmarshal(wire, (nuint)wire.Length, 0, structure));
        return structure;
    }

    /// <summary>A TPM2B_SENSITIVE_CREATE: its size, an empty password, the secret's size, and the secret.</summary>
    public static SecretBuffer Sensitive(ReadOnlySpan<byte> secret)
    {
        const int SecretSizeAt = 4;
        const int SecretAt = 6;
        using var wire = SecretBuffer.Allocate(SecretAt + secret.Length);
        BinaryPrimitives.WriteUInt16BigEndian(wire.Span, (ushort)(SecretAt + secret.Length - sizeof(ushort)));
        BinaryPrimitives.WriteUInt16BigEndian(wire.Span[SecretSizeAt..], (ushort)secret.Length);
        secret.CopyTo(wire.Span[SecretAt..]);
        using var structure = SecretBuffer.Allocate(StructureSize);
        Check(Tss.Tss2_MU_TPM2B_SENSITIVE_CREATE_Unmarshal(wire.Span, (nuint)wire.Length, 0, structure.Span));
        return structure.Move();
    }

    /// <summary>A TPM2B_AUTH, or another TPM2B of plain bytes.</summary>
    public static SecretBuffer SizedBuffer(ReadOnlySpan<byte> content)
    {
        using var structure = SecretBuffer.Allocate(StructureSize);
        _ = BitConverter.TryWriteBytes(structure.Span, (ushort)content.Length);
        content.CopyTo(structure.Span[sizeof(ushort)..]);
        return structure.Move();
    }

    /// <summary>Copies the content of a TPM2B that tpm2-tss returned, and frees it.</summary>
    public static byte[] Take(byte* result)
    {
        using var content = TakeSecret(result);
        return content.Span.ToArray();
    }

    /// <inheritdoc cref="Take"/>
    public static SecretBuffer TakeSecret(byte* result)
    {
        var content = new Span<byte>(result + sizeof(ushort), *(ushort*)result);
        using var copy = SecretBuffer.CopyOf(content);
        CryptographicOperations.ZeroMemory(content);
        Tss.Esys_Free(result);
        return copy.Move();
    }

    /// <summary>Copies the first digest of a TPML_DIGEST, and frees the list. Returns null if it is empty.</summary>
    public static byte[]? TakeFirstDigest(byte* list)
    {
        var count = *(uint*)list;
        var digest = list + sizeof(uint); // A TPM2B: its size, then its bytes.
        var first = count == 0 ? null : new Span<byte>(digest + sizeof(ushort), *(ushort*)digest).ToArray();
        Tss.Esys_Free(list);
        return first;
    }

    private static (byte[], byte[]) ReadTwoSizedBuffers(ReadOnlySpan<byte> wire)
    {
        var first = wire.Slice(sizeof(ushort), BinaryPrimitives.ReadUInt16BigEndian(wire));
        var rest = wire[(sizeof(ushort) + first.Length)..];
        var second = rest.Slice(sizeof(ushort), BinaryPrimitives.ReadUInt16BigEndian(rest));
        return (first.ToArray(), second.ToArray());
    }

    private static byte[] ParsePublicArea(string hex)
    {
        var wire = Convert.FromHexString($"{hex.Length / 2:X4}{hex}"); // A TPM2B: its size in bytes, then the bytes.
        var structure = NewEmpty;
        Check(Tss.Tss2_MU_TPM2B_PUBLIC_Unmarshal(wire, (nuint)wire.Length, 0, structure));
        return structure;
    }

    private static void Check(uint code)
    {
        if (code != 0)
        {
            throw new TpmException($"libtss2-mu refuses a structure (code 0x{code:x})");
        }
    }
}
