namespace Strongroom.Crypto;

/// <summary>The key derivation function of ANSI X9.63 (SEC 1, 3.6.1). PKCS#11 applies it to the shared secret of ECDH.</summary>
public static unsafe class X963Kdf
{
    /// <summary>Fills an output of any length from the shared secret and the SharedInfo, which may be empty.</summary>
    public static void Derive(DigestAlgorithm algorithm, ReadOnlySpan<byte> secret, ReadOnlySpan<byte> info, Span<byte> output)
    {
        fixed (byte* secretStart = secret)
        fixed (byte* infoStart = info)
        {
            var parameters = stackalloc OsslParam[]
            {
                OsslParam.Text("digest"u8, algorithm.NativeName, algorithm.Name.Length),
                OsslParam.Octets("key"u8, secretStart, secret.Length),
                info.IsEmpty ? OsslParam.End : OsslParam.Octets("info"u8, infoStart, info.Length),
                OsslParam.End,
            };
            Kdf.Run(LibCrypto.Context, "X963KDF", parameters, output);
        }
    }
}
