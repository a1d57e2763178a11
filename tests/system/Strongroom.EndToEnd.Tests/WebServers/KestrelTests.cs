using System.Runtime.InteropServices;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.WebServers;

/// <summary>The example of docs/use/dotnet.md: .NET's own web server with a key in the HSM.</summary>
[Collection(typeof(SharedDeployment))]
[Trait("Suite", "other-programs")]
public sealed class KestrelTests(QuickstartDeployment deployment) : IDisposable
{
    private const string Script = """
        . "$DIR/env"
        export OPENSSL_ENGINES=$REPOSITORY/artifacts/strongroom/engines
        cloudhsm-cli key generate-asymmetric-pair ec --curve secp256r1 --public-label kestrel --private-label kestrel --private-attributes sign=true >/dev/null
        cloudhsm-cli key generate-file --encoding reference-pem --path server.key --filter attr.label=kestrel attr.class=private-key >/dev/null
        openssl req -new -x509 -engine cloudhsm -key server.key -subj /CN=localhost -addext subjectAltName=IP:127.0.0.1 -out server.pem
        cp "$REPOSITORY/examples/kestrel/server.cs" .
        (. "$REPOSITORY/tools/build.sh" && RunAnalyzers=false sdk build server.cs --output built) >build.log || { cat build.log; exit 1; }
        dotnet built/server.dll server.pem server.key "$PORT" >server.log 2>&1 &
        trap "kill $!" EXIT
        curl --silent --show-error --retry 200 --retry-connrefused --retry-delay 1 --cacert server.pem "https://127.0.0.1:$PORT/"
        """;

    private readonly Scratch _scratch = new();

    [Fact]
    public void Kestrel_serves_HTTPS_with_a_key_in_the_HSM()
    {
        var dotnet = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../.."));
        var environment = new Dictionary<string, string>
        {
            ["DIR"] = deployment.Dir,
            ["REPOSITORY"] = Programs.Repository,
            ["PATH"] = $"{dotnet}:/usr/bin:/bin",
            ["PORT"] = $"{Ports.Free()}",
            ["DOTNET_CLI_TELEMETRY_OPTOUT"] = "1",
            ["DOTNET_NOLOGO"] = "1",
        };
        Assert.Equal(
            "served by a key in the HSM\n",
            Programs.Run("bash", ["-e", "-o", "pipefail", "-c", Script], environment, folder: _scratch.Folder).MustSucceed().Output
        );
    }

    public void Dispose() => _scratch.Dispose();
}
