using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Aes;

// The IV of a message (PKCS#11 3.2, CK_GENERATOR_FUNCTION). The caller provides it, or the HSM generates it at random: either the whole IV,
// or the part after the bits that the caller fixes. Counters are refused, because a counter would start again after a restart or on another
// HSM. SP 800-38D 8.2.2 requires 96 random bits, which applies to GCM in FIPS mode.
internal static class MessageIv
{
    private const int MaxGeneratedLength = 64;
    private const int MinBits = 64;

    /// <summary>Whether the call has a CK_GENERATOR_FUNCTION for its IV. The field Hash carries it.</summary>
    public static bool NamesGenerator(in MechanismCall call) => call.Hash is not null;

    /// <summary>Whether the HSM generates the IV. The field Hash carries the CK_GENERATOR_FUNCTION.</summary>
    public static bool IsGenerated(in MechanismCall call) => call.Hash is not null and not Ckg.NoGenerate;

    /// <summary>Checks the IV generator in call.Hash, and that a generated IV has enough random bits.</summary>
    public static Outcome Check(in MechanismCall call, int fewestBits = MinBits)
    {
        if (call.Hash is not (Ckg.NoGenerate or Ckg.Generate or Ckg.GenerateRandom)) // Generate: the HSM chooses how
        {
            return MechanismRefusals.IvGenerator;
        }

        if (!IsGenerated(call))
        {
            return Outcome.Ok;
        }

        int size = call.Iv.GetValueOrDefault().Length;
        ulong fixedBits = call.Mgf ?? 0; // Mgf carries the number of leading bits that the caller fixes
        if (size > MaxGeneratedLength)
        {
            return MechanismRefusals.IvLength;
        }

        ulong bits = (ulong)size * 8;
        bool hasEnoughRandomBits = fixedBits <= bits && bits - fixedBits >= (ulong)fewestBits;
        return hasEnoughRandomBits ? Outcome.Ok : MechanismRefusals.IvTooFixed;
    }

    public static DrawnIv GenerateIfAsked(in MechanismCall call) => IsGenerated(call) ? new DrawnIv(Generate(call)) : DrawnIv.None;

    // Returns an IV that begins with the first bits of the caller's IV, and is otherwise random.
    private static byte[] Generate(in MechanismCall call)
    {
        ReadOnlySpan<byte> given = call.Iv!.Value.Span;
        int fixedBits = (int)(call.Mgf ?? 0); // Mgf carries the number of bits to keep
        var iv = new byte[given.Length];
        RandomSource.Fill(iv);
        given[..(fixedBits / 8)].CopyTo(iv);
        if (fixedBits % 8 != 0)
        {
            byte fixedMask = (byte)(0xFF << (8 - (fixedBits % 8)));
            iv[fixedBits / 8] = (byte)((given[fixedBits / 8] & fixedMask) | (iv[fixedBits / 8] & ~fixedMask));
        }

        return iv;
    }
}
