using System.Buffers;
using System.Security.Cryptography;
using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms.Aes;

// CKM_AES_KEY_WRAP_PAD, PKCS#11 2.40, 2.12: PKCS#7 padding to blocks of 8 bytes, followed by SP 800-38F KW. The input can have any length.
// Some other software uses this number for RFC 5649, which is CKM_AES_KEY_WRAP_KWP here.
public sealed class AesKeyWrapPad(ulong number, string name) : AesKeyWrapMechanism(number, name)
{
    protected override CipherAlgorithm Cipher => CipherAlgorithm.AesWrap;

    // Key wrap (KW) needs at least 16 bytes of input. A plaintext of 8 bytes is the shortest that is padded to 16.
    protected override bool IsPlaintextLengthValid(in MechanismCall call, int length) => length is >= HalfBlock and <= MaxPlaintext;

    protected override OutputLength LengthOf(Use use, in MechanismCall call, KeyMaterial? key) =>
        use is Use.Encrypt or Use.Wrap
            ? new OutputLength(Fixed: 0, Add: HalfBlock + 1, Block: HalfBlock, MaxInput: MaxPlaintext) // 1: min. padding
            : base.LengthOf(use, call, key);

    protected override DrawnIv Encrypt(in MechanismCall call, SecretKey key, ReadOnlySpan<byte> data, IBufferWriter<byte> output)
    {
        int padding = HalfBlock - data.Length % HalfBlock; // PKCS#7: 1 to 8 bytes, each with this value
        using var padded = SecretBuffer.Allocate(data.Length + padding);
        data.CopyTo(padded.Span);
        padded.Span[data.Length..].Fill((byte)padding);
        return base.Encrypt(call, key, padded.Span, output);
    }

    protected override bool TryDecrypt(in MechanismCall call, SecretKey key, ReadOnlySpan<byte> data, Span<byte> output, out int written)
    {
        if (!base.TryDecrypt(call, key, data, output, out written))
        {
            return false;
        }

        // KW has authenticated the plaintext, so checking the padding reveals nothing to an attacker.
        var padding = output[written - 1];
        if (padding is >= 1 and <= HalfBlock && !output[(written - padding)..written].ContainsAnyExcept(padding))
        {
            written -= padding;
            return true;
        }

        CryptographicOperations.ZeroMemory(output);
        written = 0;
        return false;
    }
}
