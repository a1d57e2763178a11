namespace Strongroom.Crypto.Binding;

// Runs a key derivation function of libcrypto (EVP_KDF) once.
internal static unsafe class Kdf
{
    public static void Run(nint library, string name, OsslParam* parameters, Span<byte> output)
    {
        var kdf = LibCrypto.Must(LibCrypto.EVP_KDF_fetch(library, name, null), name);
        using var kdfOwner = new NativeOwner(kdf, LibCrypto.EVP_KDF_free);
        var context = LibCrypto.Must(LibCrypto.EVP_KDF_CTX_new(kdf), name);
        using var contextOwner = new NativeOwner(context, LibCrypto.EVP_KDF_CTX_free);
        fixed (byte* result = output)
        {
            LibCrypto.Must(LibCrypto.EVP_KDF_derive(context, result, (nuint)output.Length, parameters), name);
        }
    }
}
