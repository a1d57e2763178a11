namespace Strongroom.Crypto;

// AES-CMAC (SP 800-38B): starts libcrypto's CMAC with the AES variant that fits the key.
internal static unsafe class Cmac
{
    private static readonly nint Mac = LibCrypto.Must(LibCrypto.EVP_MAC_fetch(LibCrypto.Context, "CMAC", LibCrypto.Properties), "EVP_MAC_fetch(CMAC)");

    public static nint CreateContext(ReadOnlySpan<byte> key)
    {
        var name = key.Length switch
        {
            16 => "AES-128-CBC"u8,
            24 => "AES-192-CBC"u8,
            32 => "AES-256-CBC"u8,
            _ => throw new ArgumentOutOfRangeException(nameof(key), key.Length, "AES keys have 16, 24 or 32 bytes."),
        };
        var context = LibCrypto.Must(LibCrypto.EVP_MAC_CTX_new(Mac), "EVP_MAC_CTX_new");
        var parameters = stackalloc OsslParam[] { OsslParam.Text("cipher"u8, name), OsslParam.End };
        return Hmac.Initialize(context, key, parameters);
    }
}
