namespace Strongroom.Crypto;

public sealed unsafe partial class EvpKey
{
    private const int MaxModulusLength = 1024;

    /// <summary>Encrypts with an RSA public key.</summary>
    /// <param name="input">At most <see cref="RsaEncryption.LongestInput"/> bytes; for Raw, the modulus's size.</param>
    /// <param name="output">Receives as many bytes as the modulus has.</param>
    /// <returns>False if the input, read as a number, is not less than the modulus. This can happen only with Raw.</returns>
    public bool TryEncrypt(in RsaEncryption scheme, ReadOnlySpan<byte> input, Span<byte> output) => TryRunRsa(scheme, encrypts: true, input, output, out _);

    /// <summary>Decrypts with an RSA private key. On failure the output is cleared.</summary>
    /// <param name="input">As long as the modulus.</param>
    /// <param name="output">At least as long as the modulus.</param>
    public bool TryDecrypt(in RsaEncryption scheme, ReadOnlySpan<byte> input, Span<byte> output, out int written)
    {
        var isDecrypted =
            scheme.Kind == RsaEncryptionKind.Pkcs1
                ? TryDecryptPkcs1(input, output, out written)
                : TryRunRsa(scheme, encrypts: false, input, output, out written);
        if (!isDecrypted)
        {
            output.Clear();
        }

        return isDecrypted;
    }

    /// <summary>
    /// Decrypts RSAES-PKCS1-v1_5. Neither the result nor the time shows whether the padding was correct: if the padding is wrong or the
    /// plaintext has a length that is not allowed, the output is the <paramref name="substitute"/>. libcrypto checks the padding in
    /// constant time (RSA_padding_check_PKCS1_type_2), and so does the selection here.
    /// </summary>
    /// <param name="input">As long as the modulus.</param>
    /// <param name="isAllowed">For each plaintext length from 0 to the modulus's: 0xFF if allowed, else 0.</param>
    /// <param name="substitute">As long as the modulus. The caller must use the same substitute every time for the same ciphertext.</param>
    /// <param name="substituteLength">Number of bytes of the substitute to return.</param>
    public SecretBuffer DecryptPkcs1OrSubstitute(ReadOnlySpan<byte> input, ReadOnlySpan<byte> isAllowed, ReadOnlySpan<byte> substitute, int substituteLength)
    {
        var size = SignatureSize;
        ArgumentOutOfRangeException.ThrowIfNotEqual(isAllowed.Length, size + 1);
        ArgumentOutOfRangeException.ThrowIfNotEqual(substitute.Length, size);
        using var message = SecretBuffer.Allocate(size);
        // False if the ciphertext is not a number below the modulus. This is not secret, because everybody can check it.
        var isInRange = DecryptAndUnpad(input, message, out var length);

        // Masks select the result, because no branch may depend on the plaintext. All bits of a mask are 1 for true.
        var badPaddingMask = length >> 31; // The length is -1 for wrong padding. The index below is then 0.
        var validMask = ~badPaddingMask & (sbyte)isAllowed[length & ~badPaddingMask] & (isInRange ? -1 : 0);
        for (var index = 0; index < size; index++)
        {
            message.Span[index] = (byte)((message.Span[index] & validMask) | (substitute[index] & ~validMask));
        }

        return SecretBuffer.CopyOf(message.Span[..((length & validMask) | (substituteLength & ~validMask))]);
    }

    /// <summary>Decrypts RSAES-PKCS1-v1_5. Neither the result nor the time shows whether the padding was right.</summary>
    /// <param name="output">As long as the modulus. Pass the substitute in it. A correctly padded message overwrites it.</param>
    /// <returns>The length of the message or of the substitute.</returns>
    public int DecryptPkcs1OrSubstitute(ReadOnlySpan<byte> input, Span<byte> output, int substituteLength)
    {
        var size = SignatureSize;
        ArgumentOutOfRangeException.ThrowIfNotEqual(output.Length, size);
        using var message = SecretBuffer.Allocate(size);
        // False if the ciphertext is not a number below the modulus. This is not secret, because everybody can check it.
        var isInRange = DecryptAndUnpad(input, message, out var length);

        // Masks select the result, because no branch may depend on the plaintext. All bits of a mask are 1 for true.
        var badPaddingMask = length >> 31; // The length is -1 for wrong padding.
        var validMask = ~badPaddingMask & (isInRange ? -1 : 0);
        for (var index = 0; index < size; index++)
        {
            output[index] = (byte)((message.Span[index] & validMask) | (output[index] & ~validMask));
        }

        return (length & validMask) | (substituteLength & ~validMask);
    }

    private bool TryDecryptPkcs1(ReadOnlySpan<byte> input, Span<byte> output, out int written)
    {
        using var message = SecretBuffer.Allocate(SignatureSize);
        var hasValidPadding = DecryptAndUnpad(input, message, out var length) && length >= 0;
        written = hasValidPadding ? length : 0;
        message.Span[..written].CopyTo(output);
        return hasValidPadding;
    }

    // Returns false if the raw RSA operation fails. Sets length to -1 if the padding is wrong.
    // The padding is checked in a separate step, so that failed decryptions can be counted. In a single step, libcrypto
    // returns a made-up plaintext for wrong padding. It does so since version 3.2, and in some patched older versions.
    private bool DecryptAndUnpad(ReadOnlySpan<byte> input, SecretBuffer message, out int length)
    {
        var size = SignatureSize;
        using var encoded = SecretBuffer.Allocate(size);
        var isDecrypted = TryRunRsa(RsaEncryption.Raw, encrypts: false, input, encoded.Span, out _);
        length = LibCrypto.RSA_padding_check_PKCS1_type_2(message.Pointer, size, encoded.Pointer, size, size);
        LibCrypto.ERR_clear_error();
        return isDecrypted;
    }

    private bool TryRunRsa(in RsaEncryption scheme, bool encrypts, ReadOnlySpan<byte> input, Span<byte> output, out int written)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(output.Length, SignatureSize);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(SignatureSize, MaxModulusLength);
        using var lease = new Lease(this);
        var context = NewContext();
        using var contextOwner = new NativeOwner(context, LibCrypto.EVP_PKEY_CTX_free);
        LibCrypto.Must(InitOperation(context, scheme, encrypts), encrypts ? "EVP_PKEY_encrypt_init_ex" : "EVP_PKEY_decrypt_init_ex");
        fixed (byte* from = input)
        fixed (byte* to = output)
        {
            var length = (nuint)output.Length;
            var done = encrypts
                ? LibCrypto.EVP_PKEY_encrypt(context, to, &length, from, (nuint)input.Length)
                : LibCrypto.EVP_PKEY_decrypt(context, to, &length, from, (nuint)input.Length);
            written = done == 1 ? (int)length : 0;
            LibCrypto.ERR_clear_error();
            return done == 1;
        }
    }

    private static int InitOperation(nint context, in RsaEncryption scheme, bool encrypts)
    {
        fixed (byte* label = scheme.Label.Span)
        {
            var parameters = stackalloc OsslParam[5];
            var count = 0;
            var padding = scheme.Kind switch
            {
                RsaEncryptionKind.Raw => "none"u8,
                RsaEncryptionKind.Pkcs1 => "pkcs1"u8,
                _ => "oaep"u8,
            };
            parameters[count++] = OsslParam.Text("pad-mode"u8, padding);
            if (scheme.Kind == RsaEncryptionKind.Oaep)
            {
                parameters[count++] = OsslParam.Text("digest"u8, scheme.Digest!.NativeName, scheme.Digest.Name.Length);
                parameters[count++] = OsslParam.Text("mgf1-digest"u8, scheme.Mgf!.NativeName, scheme.Mgf.Name.Length);
                if (!scheme.Label.IsEmpty)
                {
                    parameters[count++] = OsslParam.Octets("oaep-label"u8, label, scheme.Label.Length);
                }
            }

            parameters[count] = OsslParam.End;
            return encrypts ? LibCrypto.EVP_PKEY_encrypt_init_ex(context, parameters) : LibCrypto.EVP_PKEY_decrypt_init_ex(context, parameters);
        }
    }
}
