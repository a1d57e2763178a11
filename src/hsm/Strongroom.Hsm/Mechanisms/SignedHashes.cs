using System.Buffers.Binary;

namespace Strongroom.Hsm.Mechanisms;

/// <summary>Recognises the hash function in the input of a signature, if the caller has computed the hash.</summary>
internal static class SignedHashes
{
    private const int PssTrailer = 0xBC;
    private const int ShortestHash = 16;
    private const int MinZeroPadding = 8;

    private static readonly DigestAlgorithm[] Approved =
    [
        DigestAlgorithm.Sha256,
        DigestAlgorithm.Sha384,
        DigestAlgorithm.Sha512,
        DigestAlgorithm.Sha224,
        DigestAlgorithm.Sha512_224,
        DigestAlgorithm.Sha512_256,
        DigestAlgorithm.Sha3_224,
        DigestAlgorithm.Sha3_256,
        DigestAlgorithm.Sha3_384,
        DigestAlgorithm.Sha3_512,
    ];

    // RFC 8017 9.2, note 1. Some programs leave out the parameter NULL.
    private static readonly (byte[] Prefix, int Size)[] DigestInfos =
    [
        .. Approved.SelectMany(hash => new[] { DigestInfoOf(hash, [0x05, 0x00]), DigestInfoOf(hash, []) }),
    ];

    public static bool IsApprovedDigestInfo(ReadOnlySpan<byte> data)
    {
        foreach ((byte[] prefix, int size) in DigestInfos)
        {
            if (data.Length == prefix.Length + size && data.StartsWith(prefix))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether the input of raw RSA has the padding of PKCS#1 v1.5 or PSS, with an approved hash. Leading zeros may be missing.</summary>
    public static bool IsApprovedBlock(ReadOnlySpan<byte> data, int keyBits)
    {
        ReadOnlySpan<byte> number = data.TrimStart((byte)0);
        // PKCS#1 v1.5 is 00 01 FF...FF 00 DigestInfo. The leading 00 is already trimmed.
        bool startsLikePkcs1 = number is [1, ..] && number.Length == ((keyBits + 7) / 8) - 1;
        if (startsLikePkcs1 && number[1..].TrimStart((byte)0xFF) is [0, .. var info] && IsApprovedDigestInfo(info))
        {
            return true;
        }

        // Otherwise it must be PSS, whose encoded message is one bit shorter than the modulus (RFC 8017 8.1.1).
        Span<byte> message = stackalloc byte[(keyBits + 6) / 8];
        if (number is not [.., PssTrailer] || number.Length > message.Length)
        {
            return false;
        }

        number.CopyTo(message[^number.Length..]);
        foreach (int hashSize in (ReadOnlySpan<int>)[32, 48, 64, 28]) // the sizes of the approved hashes
        {
            foreach (DigestAlgorithm mgfHash in Approved)
            {
                if (HasPssPadding(message, hashSize, mgfHash))
                {
                    return true;
                }
            }
        }

        return false;
    }

    /// <summary>
    /// Whether the hash that ECDSA signs is long enough for the curve. Some callers put zeros before a short hash.
    /// Eight zero bytes count as such padding, because only one in 2^64 real hashes begins with them.
    /// </summary>
    public static bool IsAsStrongAsCurve(ReadOnlySpan<byte> data, int keyBits)
    {
        int needed = Math.Min(keyBits, 512) / 8;
        int significant = data.TrimStart((byte)0).Length;
        bool isPaddedShortHash = significant >= ShortestHash && significant <= needed - MinZeroPadding;
        return data.Length >= needed && !isPaddedShortHash;
    }

    private static (byte[] Prefix, int Size) DigestInfoOf(DigestAlgorithm hash, byte[] parameter)
    {
        const byte Sequence = 0x30;
        const byte OctetString = 0x04;
        byte[] algorithm = [Sequence, (byte)(hash.Oid.Length + parameter.Length), .. hash.Oid, .. parameter];
        byte[] hashHeader = [OctetString, (byte)hash.Size];
        byte[] prefix = [Sequence, (byte)(algorithm.Length + hashHeader.Length + hash.Size), .. algorithm, .. hashHeader];
        return (prefix, hash.Size);
    }

    // Whether a message looks like EMSA-PSS (RFC 8017 9.1.1): masked data block, hash, trailer byte. The data block
    // is zeros, 01 and the salt. XOR with the zeros leaves the mask, so the message must begin with MGF1 of the hash.
    private static bool HasPssPadding(ReadOnlySpan<byte> message, int hashSize, DigestAlgorithm mgfHash)
    {
        int maxSaltSize = hashSize; // FIPS 186-5, 5.4
        int leadingZeros = message.Length - maxSaltSize - hashSize - 2; // 2: the 01 and the trailer byte
        if (leadingZeros < mgfHash.Size)
        {
            return false;
        }

        Span<byte> seed = stackalloc byte[hashSize + sizeof(int)];
        Span<byte> block = stackalloc byte[mgfHash.Size];
        message[^(hashSize + 1)..^1].CopyTo(seed);
        for (int offset = 0; offset < leadingZeros; offset += mgfHash.Size)
        {
            BinaryPrimitives.WriteInt32BigEndian(seed[hashSize..], offset / mgfHash.Size);
            Digest.Compute(mgfHash, seed, block);

            // The first byte is left out, because its leading bits are cleared.
            int from = offset == 0 ? 1 : 0;
            int to = Math.Min(mgfHash.Size, leadingZeros - offset);
            if (!block[from..to].SequenceEqual(message[(offset + from)..(offset + to)]))
            {
                return false;
            }
        }

        return true;
    }
}
