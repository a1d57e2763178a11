namespace Strongroom.CloudHsmCli.Configuration;

/// <summary>A program whose configuration a configure tool writes.</summary>
/// <param name="Name">Part of the names of its tool and its files.</param>
/// <param name="DefaultLogType">Where the program logs by default: "file" or "term".</param>
/// <param name="Variable">The environment variable that names the configuration file.</param>
internal sealed record Component(string Name, string DefaultLogType, string Variable = "STRONGROOM_PKCS11_CONFIG")
{
    public static Component Cli { get; } = new("cli", "file", CliConfiguration.Variable);

    public static Component Pkcs11 { get; } = new("pkcs11", "file");

    /// <summary>The OpenSSL engine ("dynamic engine"). Like CloudHSM's engine, it logs to standard error.</summary>
    public static Component OpenSslEngine { get; } = new("dyn", "term");

    /// <summary>The OpenSSL provider. Like CloudHSM's provider, it logs to standard error.</summary>
    public static Component OpenSslProvider { get; } = new("openssl-provider", "term");

    public static Component Jce { get; } = new("jce", "file");

    /// <summary>The key storage provider for Windows.</summary>
    public static Component Ksp { get; } = new("ksp", "file");

    public string Tool => $"configure-{Name}";

    /// <summary>The configuration file if the variable is not set.</summary>
    public string DefaultPath => DefaultPaths.Configuration(Name);

    public string DefaultLog => DefaultPaths.Log(Name);
}
