using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.OpenSsl;

/// <summary>
/// An openssl.cnf that loads Debian's PKCS#11 engine (libp11) with our module. The token has one key of each kind, but libp11 0.4.12 works only if it sees no
/// kind that it doesn't know (docs/use/openssl.md).
/// </summary>
internal static class EngineConfiguration
{
    /// <summary>Writes the file. Returns the environment in which openssl, and programs that link to it, use the file.</summary>
    public static Dictionary<string, string> Write(Scratch scratch, QuickstartDeployment deployment) => Write(scratch, deployment, "RSA", "EC");

    /// <summary>The same, but the library shows only keys of these types, or all keys if no type is given.</summary>
    public static Dictionary<string, string> Write(Scratch scratch, QuickstartDeployment deployment, params string[] keyTypes)
    {
        string[] types = keyTypes.Length > 0 ? ["--key-types", .. keyTypes] : [];
        return new(deployment.Variables)
        {
            ["STRONGROOM_PKCS11_CONFIG"] = LibraryConfiguration.Write(scratch, deployment, types),
            ["OPENSSL_CONF"] = scratch.Write(
                "openssl.cnf",
                $"""
                openssl_conf = init

                [init]
                engines = engines

                [engines]
                pkcs11 = pkcs11

                [pkcs11]
                engine_id = pkcs11
                MODULE_PATH = {deployment.Module}
                PIN = {deployment.Pin}
                init = 1

                [req]
                distinguished_name = name

                [name]

                """
            ),
        };
    }
}
