namespace Strongroom.EndToEnd.Tests.Machine;

/// <summary>
/// A new crypto user on the shared deployment, with a key of each kind. For programs that try every private key they see, which would include those of other
/// tests. Every user sees all public keys.
/// </summary>
internal sealed class CryptoUser
{
    private readonly QuickstartDeployment _deployment;

    /// <param name="prefix">The beginning of the user's name.</param>
    public CryptoUser(QuickstartDeployment deployment, string prefix)
    {
        var name = $"{prefix}_{Guid.NewGuid():N}"[..(prefix.Length + 7)];
        _deployment = deployment;
        Pin = $"{name}:{name}-password-1";
        new CloudHsmCli.CommandLine(deployment).AsAdmin("user", "create", "--username", name, "--role", "crypto-user", "--password", $"{name}-password-1");
        Variables = new Dictionary<string, string>(deployment.Variables) { ["STRONGROOM_PIN"] = Pin, ["CLOUDHSM_PIN"] = Pin };
        KeysOfEveryKind.Make(deployment, Pin);
    }

    public string Pin { get; }

    /// <summary>The environment of a shell that has sourced DIR/env, with this user's PIN.</summary>
    public IReadOnlyDictionary<string, string> Variables { get; }

    /// <summary>Runs pkcs11-tool with our module, logged in as this user.</summary>
    public Finished Pkcs11(params string[] arguments) => _deployment.Pkcs11(["--token-label", _deployment.TokenLabel, "--login", "--pin", Pin, .. arguments]);
}
