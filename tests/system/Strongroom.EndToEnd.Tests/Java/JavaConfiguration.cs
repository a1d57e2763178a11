using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Java;

/// <summary>
/// Java's own PKCS#11 provider (SunPKCS11) with our module, as the JDK's security guide sets it up. Java's templates leave out most uses of a new key, so the
/// library's switch for default uses is on.
/// </summary>
internal sealed class JavaConfiguration(Scratch scratch, QuickstartDeployment deployment)
{
    private readonly string _file = scratch.Write(
        "pkcs11.cfg",
        $$"""
        name = Strongroom
        library = {{deployment.Module}}
        slotListIndex = 0
        attributes(*, CKO_PRIVATE_KEY, CKK_EC) = {
          CKA_DERIVE = true
        }
        attributes(*, CKO_SECRET_KEY, CKK_GENERIC_SECRET) = {
          CKA_SENSITIVE = false
        }

        """
    );

    /// <summary>The arguments by which keytool and jarsigner find the token.</summary>
    public string[] KeyStore =>
        ["-keystore", "NONE", "-storetype", "PKCS11", "-storepass", deployment.Pin, "-providerClass", "sun.security.pkcs11.SunPKCS11", "-providerArg", _file];

    /// <summary>The provider's configuration file.</summary>
    public string File => _file;

    /// <summary>The environment in which Java finds the token.</summary>
    public IReadOnlyDictionary<string, string> Variables { get; } =
        new Dictionary<string, string>(deployment.Variables)
        {
            ["STRONGROOM_PKCS11_CONFIG"] = LibraryConfiguration.Write(scratch, deployment, "--enable-default-key-uses"),
        };

    public Finished KeyTool(params string[] arguments) => Programs.Run("keytool", [.. arguments, .. KeyStore], Variables);

    /// <summary>A key pair with a self-signed certificate, both on the token.</summary>
    public Finished MakeKey(string alias, string algorithm, string size) =>
        KeyTool(
                "-genkeypair",
                "-alias",
                alias,
                "-keyalg",
                algorithm,
                size.All(char.IsDigit) ? "-keysize" : "-groupname",
                size,
                "-dname",
                $"CN={alias}",
                "-validity",
                "30"
            )
            .MustSucceed();
}
