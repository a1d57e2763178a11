using Strongroom.Hsm.Mechanisms.Secret;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.CloudHsm;

// CKM_CLOUDHSM_SP800_108_COUNTER_KDF: SP 800-108 4.1 with the structures of CloudHSM's header, whose data types differ from those of the
// standard. All numbers are big-endian.
// Parts of types 1 to 3 are the input of the function in the given order. Types 4 to 8 are from older programs. Their order does not
// matter: the input is always the counter, the label, a zero byte, the context, other bytes, and the length of the derived key. AWS's
// samples describe this.
public sealed class CloudHsmSp800108CounterKdf() : Sp800108Mechanism(Ckm.CloudhsmSp800_108CounterKdf, "CKM_CLOUDHSM_SP800_108_COUNTER_KDF")
{
    private const ulong VendorIterationVariable = 1;
    private const ulong VendorDerivedLength = 2;
    private const ulong VendorByteArray = 3;
    private const ulong CounterFormat = 4;
    private const ulong Label = 5;
    private const ulong Context = 6;
    private const ulong KeyLengthFormat = 7;
    private const ulong Bytes = 8;
    private static readonly ulong[] FixedOrder = [CounterFormat, Label, Context, Bytes, KeyLengthFormat];

    public override ParameterShape Shape => ParameterShape.CloudHsmSp800108;

    protected override bool FeedsBack => false;

    // Unlike in the standard, HMAC also accepts an AES key, because AWS's sample code uses one.
    protected override bool PrfAcceptsKeyType(bool isCmac, KeyType type) => !isCmac || type == KeyType.Aes;

    protected override DerivationPart[] PartsOf(in MechanismCall call)
    {
        var given = call.Parts ?? [];
        bool hasOnlyCurrentTypes = Array.TrueForAll(given, part => part.Kind <= VendorByteArray);
        return hasOnlyCurrentTypes ? InGivenOrder(given) : InFixedOrder(given);
    }

    // An empty byte array adds nothing, so it is left out.
    private static DerivationPart[] InGivenOrder(DerivationPart[] given) => [.. given.Where(part => !IsEmptyByteArray(part)).Select(ToStandardPart)];

    private static bool IsEmptyByteArray(DerivationPart part) => part is { Kind: VendorByteArray, Value: null or { IsEmpty: true } };

    private static DerivationPart[] InFixedOrder(DerivationPart[] given)
    {
        bool hasRepeats = given.Count(part => part.Kind == Label) > 1 || given.Count(part => part.Kind == Context) > 1;
        bool hasUnknownKind = given.Any(part => !FixedOrder.Contains(part.Kind));
        if (hasRepeats || hasUnknownKind)
        {
            return []; // CheckCall refuses an empty list
        }

        var hasLabelOrContext = given.Any(part => part.Kind is Label or Context);
        var parts = new List<DerivationPart>();
        foreach (var kind in FixedOrder)
        {
            parts.AddRange(given.Where(part => part.Kind == kind).Select(ToStandardPart));
            if (kind == Label && hasLabelOrContext)
            {
                parts.Add(Separator);
            }
        }

        return [.. parts];
    }

    private static DerivationPart Separator => new(ByteArray, new byte[1], LittleEndian: false, WidthInBits: 0, Method: 0);

    private static DerivationPart ToStandardPart(DerivationPart part) =>
        part with
        {
            Kind = part.Kind switch
            {
                VendorIterationVariable or CounterFormat => IterationVariable,
                VendorDerivedLength or KeyLengthFormat => DerivedLength,
                VendorByteArray or Label or Context or Bytes => ByteArray,
                _ => 0, // not a type of the standard, so CheckCall refuses it
            },
        };
}
