using System.Buffers.Binary;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Mechanisms.HashAndHmac;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Secret;

/// <summary>
/// The family of SP 800-108 derivations (PKCS#11 3.2, 6.42). libcrypto computes blocks of a pseudo-random function (HMAC or AES-CMAC). Its
/// input consists of fields that the caller defines: the iteration variable, a counter, the length of the derived key, and the caller's own
/// bytes (label, context, separator).
/// </summary>
public abstract class Sp800108Mechanism(ulong number, string name) : Mechanism(number, name)
{
    /// <summary>The types of CK_PRF_DATA_PARAM.</summary>
    protected const ulong IterationVariable = 1;
    protected const ulong Counter = 2;
    protected const ulong DerivedLength = 3;
    protected const ulong ByteArray = 4;

    private const ulong SumOfKeys = 1;
    private const ulong SumOfSegments = 2;

    public sealed override MechanismFlags Flags => MechanismFlags.Derive;

    public sealed override KeySizes KeySizes => KeySizes.Secret;

    /// <summary>Whether the iteration variable is the previous block instead of the counter.</summary>
    protected abstract bool FeedsBack { get; }

    /// <summary>Whether the PRF accepts the key type. AES-CMAC needs an AES key, and HMAC a generic secret.</summary>
    protected virtual bool PrfAcceptsKeyType(bool isCmac, KeyType type) => isCmac == (type == KeyType.Aes);

    /// <summary>Returns the PRF's inputs in order, as standard PKCS#11 types. The caller validates them.</summary>
    protected virtual DerivationPart[] PartsOf(in MechanismCall call) => call.Parts ?? [];

    protected sealed override bool AcceptsKey(Use use, ObjectClass objectClass, KeyType type) =>
        objectClass == ObjectClass.SecretKey && type is (KeyType.GenericSecret or KeyType.Aes);

    protected sealed override Outcome CheckCall(Use use, in MechanismCall call, KeyMaterial key, ClusterMode mode)
    {
        var isCmac = call.Hash == Ckm.AesCmac;
        if (!isCmac && HashOfPrf(call.Hash) is null)
        {
            return MechanismRefusals.PrfUnknown;
        }

        if (!PrfAcceptsKeyType(isCmac, key.Type))
        {
            return MechanismRefusals.KeyType;
        }

        var parts = PartsOf(call);
        int maxCounters = FeedsBack ? 1 : 0; // in counter mode, the iteration variable is already the counter
        bool hasRightCounts = Count(IterationVariable) == 1 && Count(Counter) <= maxCounters && Count(DerivedLength) <= 1;
        return hasRightCounts && Array.TrueForAll(parts, IsValid) ? Outcome.Ok : MechanismRefusals.Sp800108Layout;

        int Count(ulong kind) => parts.Count(part => part.Kind == kind);
    }

    protected sealed override Outcome<SecretBuffer> DeriveChecked(in MechanismCall call, KeyMaterial baseKey, int length)
    {
        var key = (SecretKey)baseKey;
        var blockSize = call.Hash == Ckm.AesCmac ? 16 : HashOfPrf(call.Hash)!.Size;
        var blocks = (length + blockSize - 1) / blockSize;
        var parts = PartsOf(call);

        // Every number must fit its field. Otherwise two derivations could have the same input, and one derived key
        // would be the beginning of the other.
        ulong LengthBits(DerivationPart part) => DerivedLengthInBits(part, length, blocks * blockSize);
        ulong LargestValue(DerivationPart part) => part.Kind == DerivedLength ? LengthBits(part) : (ulong)blocks;
        if (!Array.TrueForAll(parts, part => FitsWidth(part, LargestValue(part))))
        {
            return MechanismRefusals.Sp800108Overflow;
        }

        using var output = SecretBuffer.Allocate(blocks * blockSize);
        Span<byte> number = stackalloc byte[sizeof(ulong)];
        var previousBlock = call.Iv.GetValueOrDefault().Span;
        for (var block = 0; block < blocks; block++)
        {
            using var prf = call.Hash == Ckm.AesCmac ? MacStream.AesCmac(key.Value) : MacStream.Hmac(HashOfPrf(call.Hash)!, key.Value);
            foreach (var part in parts)
            {
                ReadOnlySpan<byte> input = part.Kind switch
                {
                    ByteArray => part.Value!.Value.Span,
                    IterationVariable when FeedsBack => previousBlock,
                    DerivedLength => EncodeNumber(number, part, LengthBits(part)),
                    _ => EncodeNumber(number, part, (ulong)block + 1), // a counter, which starts at 1
                };
                prf.Update(input);
            }

            var result = output.Span.Slice(block * blockSize, blockSize);
            prf.Finish(result);
            previousBlock = result;
        }

        return SecretBuffer.CopyOf(output.Span[..length]);
    }

    private static DigestAlgorithm? HashOfPrf(ulong? prf) => (MechanismCatalog.Find(prf.GetValueOrDefault()) as HmacMechanism)?.PseudoRandomFunction;

    // Returns the value of a length field: the bits of the derived key, or of all computed blocks.
    private static ulong DerivedLengthInBits(DerivationPart part, int keyBytes, int allBlocksBytes) =>
        8UL * (ulong)(part.Method == SumOfKeys ? keyBytes : allBlocksBytes);

    // Whether a number fits the part's width. Parts that hold no number always pass: byte arrays, and the iteration
    // variable of feedback mode, whose width is 0.
    private static bool FitsWidth(DerivationPart part, ulong value) =>
        part.Kind == ByteArray || part.WidthInBits is 0 or >= 64 || value >> (int)part.WidthInBits == 0;

    private static ReadOnlySpan<byte> EncodeNumber(Span<byte> buffer, DerivationPart part, ulong value)
    {
        var width = (int)part.WidthInBits / 8;
        if (part.LittleEndian)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(buffer, value);
            return buffer[..width];
        }

        BinaryPrimitives.WriteUInt64BigEndian(buffer, value);
        return buffer[^width..];
    }

    private bool IsValid(DerivationPart part) =>
        part.Kind switch
        {
            ByteArray => part.Value is { Length: > 0 },
            IterationVariable when FeedsBack => part.WidthInBits == 0,
            IterationVariable or Counter => part.WidthInBits is 8 or 16 or 24 or 32,
            DerivedLength => part.WidthInBits is (8 or 16 or 24 or 32 or 40 or 48 or 56 or 64) && part.Method is (SumOfKeys or SumOfSegments),
            _ => false,
        };
}
