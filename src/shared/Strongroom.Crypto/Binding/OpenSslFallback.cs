using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;
using static System.Runtime.InteropServices.NativeLibrary;

namespace Strongroom.Crypto.Binding;

// Our bindings name OpenSSL 3, and use only functions that OpenSSL 4 has too. .NET also prefers 3 to 4. Both must choose the same
// library, because they pass keys to each other.
internal static class OpenSslFallback
{
    [ModuleInitializer]
    [SuppressMessage("Usage", "CA2255", Justification = "It must run before any binding is called, and affects only Strongroom's assemblies.")]
    internal static void Register() => AssemblyLoadContext.Default.ResolvingUnmanagedDll += LoadVersion4;

    private static nint LoadVersion4(Assembly caller, string missing)
    {
        if (missing is not ("libcrypto.so.3" or "libssl.so.3") || caller.FullName?.StartsWith("Strongroom.", StringComparison.Ordinal) != true)
        {
            return 0;
        }

        return TryLoad(missing[..^1] + "4", out var library) ? library : 0;
    }
}
