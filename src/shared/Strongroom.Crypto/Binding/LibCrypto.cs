using System.Text;

namespace Strongroom.Crypto.Binding;

// Bindings to libcrypto of OpenSSL 3 or 4. All calls use our own OSSL_LIB_CTX, which never reads the host's configuration. The names are those of
// libcrypto, so its manual pages document them.
internal static unsafe partial class LibCrypto
{
    public const ulong InitOptions = InitNoLoadConfig | InitNoAtExit;

    private const string Library = "libcrypto.so.3";
    private const ulong InitNoLoadConfig = 0x80;
    private const ulong InitNoAtExit = 0x80000;

    // This context has no configuration and is not the default one of the process. So engines, providers and random sources that the host
    // configured are not used.
    public static readonly nint Context = TakeFipsOrNewContext();

    // For scrypt, which no FIPS module has. Passphrases that were set without a module need it.
    private static readonly Lazy<nint> Unrestricted = new(() => FipsProvider ? CreateContext() : Context);

    // With a static constructor, the runtime creates the context at the first use and never earlier. A FIPS module is loaded before that.
    static LibCrypto() { }

    /// <summary>A context with all algorithms of libcrypto, even if a FIPS provider is loaded.</summary>
    public static nint UnrestrictedContext => Unrestricted.Value;

    /// <summary>Whether a FIPS provider is loaded. If so, all algorithms come from it.</summary>
    public static bool FipsProvider => FipsContext.Module is not null;

    /// <summary>The property query for fetching algorithms.</summary>
    public static string? Properties => FipsProvider ? "fips=yes" : null;

    /// <summary>The version as libcrypto reports it: "OpenSSL 3.0.…".</summary>
    public static string Version => Marshal.PtrToStringUTF8(OpenSSL_version(0)) ?? "unknown";

    private static nint TakeFipsOrNewContext()
    {
        var fips = FipsContext.Take();
        return fips != 0 ? fips : CreateContext();
    }

    private static nint CreateContext()
    {
        // InitOptions turns off two things for the whole process:
        // - Reading the host's openssl.cnf. Only the first initialisation decides this, so programs use this class
        //   before .NET's own cryptography.
        // - libcrypto's exit handler. It would free everything while other threads still sign, and could crash them.
        if (OPENSSL_init_crypto(InitOptions, 0) != 1)
        {
            throw Failure("OPENSSL_init_crypto");
        }

        var context = Must(OSSL_LIB_CTX_new(), "OSSL_LIB_CTX_new");
        Must(OSSL_PROVIDER_load(context, "default"), "OSSL_PROVIDER_load(default)");
        return context;
    }

    /// <summary>Returns an exception with libcrypto's newest error, and empties the error queue.</summary>
    public static CryptoException Failure(string call)
    {
        var code = ERR_peek_last_error();
        ERR_clear_error();
        if (code == 0)
        {
            return new CryptoException($"{call} failed without a reason");
        }

        var text = stackalloc byte[256];
        ERR_error_string_n(code, text, 256);
        return new CryptoException($"{call}: {Encoding.ASCII.GetString(MemoryMarshal.CreateReadOnlySpanFromNullTerminated(text))}");
    }

    /// <summary>Returns a call's result, or throws libcrypto's error if the pointer is null.</summary>
    public static nint Must(nint pointer, string call) => pointer != 0 ? pointer : throw Failure(call);

    public static void Must(int result, string call)
    {
        if (result <= 0)
        {
            throw Failure(call);
        }
    }

    [LibraryImport(Library)]
    private static partial int OPENSSL_init_crypto(ulong options, nint settings);

    [LibraryImport(Library)]
    private static partial nint OpenSSL_version(int part);

    [LibraryImport(Library)]
    private static partial nint OSSL_LIB_CTX_new();

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint OSSL_PROVIDER_load(nint context, string name);

    [LibraryImport(Library)]
    private static partial ulong ERR_peek_last_error();

    [LibraryImport(Library)]
    public static partial void ERR_clear_error();

    [LibraryImport(Library)]
    private static partial void ERR_error_string_n(ulong code, byte* text, nuint size);

    [LibraryImport(Library)]
    public static partial nint RAND_get0_primary(nint context);

    [LibraryImport(Library)]
    public static partial nint RAND_get0_public(nint context);

    [LibraryImport(Library)]
    public static partial nint RAND_get0_private(nint context);

    [LibraryImport(Library)]
    public static partial int EVP_RAND_generate(
        nint rand,
        byte* output,
        nuint length,
        uint strength,
        int predictionResistance,
        byte* additional,
        nuint additionalLength
    );

    [LibraryImport(Library)]
    public static partial int EVP_RAND_reseed(
        nint rand,
        int predictionResistance,
        byte* entropy,
        nuint entropyLength,
        byte* additional,
        nuint additionalLength
    );

    [LibraryImport(Library)]
    public static partial void CRYPTO_free(nint pointer, nint file, int line);
}
