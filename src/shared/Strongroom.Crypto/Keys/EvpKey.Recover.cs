namespace Strongroom.Crypto;

public sealed unsafe partial class EvpKey
{
    /// <summary>Recovers the signed input from an RSA signature, using the public key.</summary>
    /// <param name="scheme">PKCS#1 without a digest, or Raw.</param>
    /// <param name="signature">As long as the modulus.</param>
    /// <param name="output">At least as long as the modulus.</param>
    /// <param name="written">Length of the recovered input, in bytes.</param>
    /// <returns>False if the signature is not a number below the modulus, or does not have the padding of the scheme.</returns>
    public bool TryRecover(in SignatureScheme scheme, ReadOnlySpan<byte> signature, Span<byte> output, out int written)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(output.Length, SignatureSize);
        using var lease = new Lease(this);
        var context = NewContext();
        using var contextOwner = new NativeOwner(context, LibCrypto.EVP_PKEY_CTX_free);
        var padding = scheme.Kind == SignatureKind.Raw ? "none"u8 : "pkcs1"u8;
        var parameters = stackalloc OsslParam[] { OsslParam.Text("pad-mode"u8, padding), OsslParam.End };
        LibCrypto.Must(LibCrypto.EVP_PKEY_verify_recover_init_ex(context, parameters), "EVP_PKEY_verify_recover_init_ex");
        fixed (byte* from = signature)
        fixed (byte* to = output)
        {
            var length = (nuint)output.Length;
            var isRecovered = LibCrypto.EVP_PKEY_verify_recover(context, to, &length, from, (nuint)signature.Length) == 1;
            written = isRecovered ? (int)length : 0;
            LibCrypto.ERR_clear_error();
            return isRecovered;
        }
    }
}
