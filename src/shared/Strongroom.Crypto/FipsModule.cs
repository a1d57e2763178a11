namespace Strongroom.Crypto;

/// <summary>OpenSSL's FIPS provider. If it is loaded, libcrypto takes its algorithms and random numbers only from it.</summary>
/// <param name="Version">The version that the module reports. It can differ from libcrypto's.</param>
public sealed record FipsModule(string Name, string Version)
{
    /// <summary>The module of this process, or null.</summary>
    public static FipsModule? Loaded => FipsContext.Module;

    /// <summary>Whether a module is loaded and computes ML-DSA and ML-KEM. That needs version 3.5 of the module and of libcrypto.</summary>
    public static bool ComputesPostQuantum => Loaded is not null && NativePostQuantumKey.IsAvailable;

    /// <summary>Loads the module, which checks its own checksum and runs its self-tests. Call this before any other cryptography.</summary>
    /// <param name="module">The absolute path of fips.so.</param>
    /// <param name="configuration">The absolute path of the file that <c>openssl fipsinstall</c> wrote for it.</param>
    /// <exception cref="CryptoException">The module does not load. The process must not continue.</exception>
    public static void Load(string module, string configuration) => FipsContext.Load(module, configuration);

    /// <summary>
    /// Like <see cref="Load"/>, but libssl and .NET's own cryptography then use the module too. Both files must belong to root, because they decide
    /// which code runs in the process.
    /// </summary>
    /// <exception cref="CryptoException">The module does not load, or users other than root can change it. The process must not continue.</exception>
    public static void LoadForProcess(string module, string configuration)
    {
        RootFiles.RequireOnlyRootCanWrite(module);
        RootFiles.RequireOnlyRootCanWrite(configuration);
        FipsContext.Load(module, configuration);
        FipsContext.LoadAsDefault(module, configuration);
    }
}
