using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Strongroom.Crypto.Binding;

// Creates the library context that contains the FIPS provider, as fips_module(7) describes. Its only other provider is "base", which
// encodes keys and computes nothing. This class must not use LibCrypto before the context is ready: the first use fixes LibCrypto.Context.
internal static unsafe partial class FipsContext
{
    private const string Library = "libcrypto.so.3";

    private static bool _isContextInUse;
    private static nint _context;

    public static FipsModule? Module { get; private set; }

    /// <summary>Returns the FIPS context, or 0 without a module. From now on, <see cref="Load"/> refuses.</summary>
    public static nint Take()
    {
        _isContextInUse = true;
        return _context;
    }

    public static void Load(string module, string configuration)
    {
        if (_isContextInUse)
        {
            throw new InvalidOperationException("The FIPS module must be loaded before any other cryptography.");
        }

        // The paths become a part of OpenSSL's configuration, in which other characters have a meaning.
        static bool IsSafe(char letter) => char.IsAsciiLetterOrDigit(letter) || "/._+-".Contains(letter, StringComparison.Ordinal);
        if (!module.All(IsSafe) || !configuration.All(IsSafe))
        {
            throw new CryptoException($"the paths {module} and {configuration} may contain only letters, digits and / . _ + -");
        }

        var context = OPENSSL_init_crypto(LibCrypto.InitOptions, 0) == 1 ? OSSL_LIB_CTX_new() : 0;
        if (context == 0 || !Activate(context, module, configuration))
        {
            throw new CryptoException(
                $"the FIPS module {module} does not load: {TakeErrors()}. Check that the file is undamaged and built for OpenSSL 3 on this architecture. If you have updated it, run this with the openssl that was built with the module (OpenSSL 3.0 has no -pedantic): openssl fipsinstall -pedantic -module {module} -out {configuration}"
            );
        }

        Module = Describe(OSSL_PROVIDER_load(context, "fips"));
        _context = context;
    }

    /// <summary>Loads the FIPS module into libcrypto's default context too. Call <see cref="Load"/> first.</summary>
    /// <remarks>
    /// Load turns off the host's openssl.cnf. The provider "default" is used only if a caller asks with "-fips".
    /// .NET does that for MD5, which S3 needs as a checksum.
    /// </remarks>
    public static void LoadAsDefault(string module, string configuration)
    {
        const nint DefaultContext = 0;
        if (!Activate(DefaultContext, module, configuration) || OSSL_PROVIDER_load(DefaultContext, "default") == 0)
        {
            throw new CryptoException($"the FIPS module {module} does not load for TLS: {TakeErrors()}");
        }
    }

    private static bool Activate(nint context, string module, string configuration) =>
        Configure(context, module, configuration) && OSSL_PROVIDER_available(context, "fips") == 1 && EVP_set_default_properties(context, "fips=yes") == 1;

    // libcrypto 3.0 takes a provider's settings only from a file. This file exists only in memory.
    private static bool Configure(nint context, string module, string configuration)
    {
        const uint CloseOnExec = 1;
        var text = $"""
            openssl_conf = strongroom
            config_diagnostics = 1
            .include {configuration}
            [strongroom]
            providers = strongroom_providers
            [strongroom_providers]
            fips = fips_sect
            base = strongroom_base
            [strongroom_base]
            activate = 1
            [fips_sect]
            module = {module}
            activate = 1

            """;
        using var file = new SafeFileHandle(memfd_create("fips.cnf", CloseOnExec), ownsHandle: true);
        RandomAccess.Write(file, Encoding.ASCII.GetBytes(text), 0);
        return OSSL_LIB_CTX_load_config(context, $"/proc/self/fd/{file.DangerousGetHandle()}") == 1;
    }

    private static FipsModule Describe(nint provider)
    {
        nint name = 0;
        nint version = 0;
        var parameters = stackalloc OsslParam[] { OsslParam.TextPointer("name"u8, &name), OsslParam.TextPointer("version"u8, &version), OsslParam.End };
        var hasAnswered = provider != 0 && OSSL_PROVIDER_get_params(provider, parameters) == 1;
        return hasAnswered && name != 0 && version != 0
            ? new FipsModule(Marshal.PtrToStringUTF8(name)!, Marshal.PtrToStringUTF8(version)!)
            : throw new CryptoException($"the FIPS module does not report its name and version: {TakeErrors()}");
    }

    private static string TakeErrors()
    {
        var reasons = new List<string>();
        for (var code = ERR_get_error(); code != 0; code = ERR_get_error())
        {
            reasons.Add(Marshal.PtrToStringUTF8(ERR_reason_error_string(code)) ?? $"error {code:X}");
        }

        return reasons.Count == 0 ? "its checksum is wrong, or a self-test failed" : string.Join(", ", reasons.Distinct().Take(4));
    }

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int memfd_create(string name, uint flags);

    [LibraryImport(Library)]
    private static partial int OPENSSL_init_crypto(ulong options, nint settings);

    [LibraryImport(Library)]
    private static partial nint OSSL_LIB_CTX_new();

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int OSSL_LIB_CTX_load_config(nint context, string path);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int OSSL_PROVIDER_available(nint context, string name);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint OSSL_PROVIDER_load(nint context, string name);

    [LibraryImport(Library)]
    private static partial int OSSL_PROVIDER_get_params(nint provider, OsslParam* parameters);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int EVP_set_default_properties(nint context, string properties);

    [LibraryImport(Library)]
    private static partial ulong ERR_get_error();

    [LibraryImport(Library)]
    private static partial nint ERR_reason_error_string(ulong code);
}
