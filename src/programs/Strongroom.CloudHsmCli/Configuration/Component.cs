namespace Strongroom.CloudHsmCli.Configuration;

/// <summary>A program whose configuration a configure tool writes.</summary>
/// <param name="Variable">The environment variable that names the configuration file.</param>
/// <param name="DefaultPath">The configuration file if the variable is not set.</param>
/// <param name="DefaultLogType">Where the program logs by default: "file" or "term".</param>
/// <param name="DefaultLog">The default log file.</param>
internal sealed record Component(string Tool, string Variable, string DefaultPath, string DefaultLogType, string DefaultLog)
{
    public static Component Cli { get; } =
        new("configure-cli", CliConfiguration.Variable, CliConfiguration.DefaultPath, "file", "/opt/cloudhsm/run/cloudhsm-cli.log");

    public static Component Pkcs11 { get; } =
        new("configure-pkcs11", "STRONGROOM_PKCS11_CONFIG", "/opt/cloudhsm/etc/cloudhsm-pkcs11.cfg", "file", "/opt/cloudhsm/run/cloudhsm-pkcs11.log");

    /// <summary>The OpenSSL engine ("dynamic engine"). Like CloudHSM's engine, it logs to standard error.</summary>
    public static Component OpenSslEngine { get; } =
        new("configure-dyn", "STRONGROOM_PKCS11_CONFIG", "/opt/cloudhsm/etc/cloudhsm-dyn.cfg", "term", "/opt/cloudhsm/run/cloudhsm-dyn.log");

    /// <summary>The OpenSSL provider. Like CloudHSM's provider, it logs to standard error.</summary>
    public static Component OpenSslProvider { get; } =
        new(
            "configure-openssl-provider",
            "STRONGROOM_PKCS11_CONFIG",
            "/opt/cloudhsm/etc/cloudhsm-openssl-provider.cfg",
            "term",
            "/opt/cloudhsm/run/cloudhsm-openssl-provider.log"
        );

    /// <summary>The JCE provider for Java.</summary>
    public static Component Jce { get; } =
        new("configure-jce", "STRONGROOM_PKCS11_CONFIG", "/opt/cloudhsm/etc/cloudhsm-jce.cfg", "file", "/opt/cloudhsm/run/cloudhsm-jce.log");
}
