using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.WebServers;

/// <summary>
/// Keys as CloudHSM's customers configure them with the OpenSSL provider: openssl.cnf loads it, and the servers name reference PEMs as any other key file.
/// </summary>
internal sealed class CloudHsmProviderKeys : ServerKeys
{
    private readonly Dictionary<string, string> _environment;

    public CloudHsmProviderKeys(QuickstartDeployment deployment)
        : base(deployment)
    {
        _environment = new(deployment.Variables)
        {
            ["CLOUDHSM_PIN"] = deployment.Pin,
            ["OPENSSL_CONF"] = Scratch.Write("openssl.cnf", Configuration),
            ["OPENSSL_MODULES"] = Path.Combine(Programs.Repository, "artifacts", "strongroom", "providers"),
        };
        MakePairs();
        foreach (var label in (string[])[Ec, Rsa])
        {
            new CloudHsmEngine.EngineCommand(deployment).WriteReference(label, File(label));
            Programs
                .Run("openssl", ["req", "-x509", "-key", File(label), "-subj", "/CN=localhost", "-days", "30", "-out", Certificate(label)], _environment)
                .MustSucceed();
        }
    }

    public override IReadOnlyDictionary<string, string> Environment => _environment;

    public override string NginxPreamble => "env CLOUDHSM_PIN;\nenv OPENSSL_CONF;";

    public override string NginxKey(string label) => File(label);

    public override string ApachePreamble => "";

    public override string ApacheKey(string label) => File(label);

    private const string Configuration = """
        openssl_conf = init

        [init]
        providers = providers

        [providers]
        default = default_sect
        cloudhsm = cloudhsm_sect

        [default_sect]
        activate = 1

        [cloudhsm_sect]
        activate = 1

        """;

    /// <summary>From now on the servers have a configuration of their own, which a test can change. Returns its path.</summary>
    public string OwnSettings()
    {
        System.IO.File.Copy(_environment["STRONGROOM_PKCS11_CONFIG"], Scratch["provider.cfg"]);
        return _environment["STRONGROOM_PKCS11_CONFIG"] = Scratch["provider.cfg"];
    }

    private string File(string label) => Scratch[$"{label}.key"];
}
