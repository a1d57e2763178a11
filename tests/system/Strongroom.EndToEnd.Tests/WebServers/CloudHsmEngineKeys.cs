using Strongroom.EndToEnd.Tests.CloudHsmEngine;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.WebServers;

/// <summary>
/// Keys as CloudHSM's customers configure them: the engine <c>cloudhsm</c> is the default for every algorithm, and the servers name key files, which are
/// reference PEMs.
/// </summary>
internal sealed class CloudHsmEngineKeys : ServerKeys
{
    public CloudHsmEngineKeys(QuickstartDeployment deployment, string? pin = null)
        : base(deployment)
    {
        var engine = new EngineCommand(deployment, pin);
        Environment = engine.Environment;
        MakePairs(pin);
        foreach (var label in (string[])[Ec, Rsa])
        {
            engine.WriteReference(label, File(label));
            engine
                .OpenSsl(
                    "req",
                    "-x509",
                    "-engine",
                    "cloudhsm",
                    "-key",
                    File(label),
                    "-subj",
                    "/CN=localhost",
                    "-sha256",
                    "-days",
                    "30",
                    "-out",
                    Certificate(label)
                )
                .MustSucceed();
        }
    }

    public override IReadOnlyDictionary<string, string> Environment { get; }

    /// <summary>An openssl.cnf by which programs that have no option for engines use this one.</summary>
    public string OpenSslConfiguration =>
        Scratch.Write(
            "openssl.cnf",
            """
            openssl_conf = init

            [init]
            engines = engines

            [engines]
            cloudhsm = cloudhsm

            [cloudhsm]
            engine_id = cloudhsm
            default_algorithms = RSA,EC

            """
        );

    public override string NginxPreamble => "ssl_engine cloudhsm;\nenv CLOUDHSM_PIN;";

    public override string NginxKey(string label) => File(label);

    public override string ApachePreamble => "SSLCryptoDevice cloudhsm";

    public override string ApacheKey(string label) => File(label);

    private string File(string label) => Scratch[$"{label}.key"];
}
