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
        export OPENSSL_ENGINES=$REPOSITORY/artifacts/strongroom/engines OPENSSL_MODULES=$REPOSITORY/artifacts/strongroom/providers
        cp "$REPOSITORY/examples/kestrel/server.cs" .
        (. "$REPOSITORY/tools/build.sh" && RunAnalyzers=false sdk build server.cs --output built) >build.log || { cat build.log; exit 1; }
        serve() (
            dotnet built/server.dll server.pem "$1" "$PORT" >&2 &
            trap "kill $!; wait" EXIT
            for version in 1.2 1.3; do
                curl -sS --retry 200 --retry-connrefused --retry-delay 1 --tlsv$version --tls-max $version --cacert server.pem "https://127.0.0.1:$PORT/"
            done
        )
        for kind in "ec --curve secp256r1" "rsa --modulus-size-bits 2048 --public-exponent 65537"; do
            label=kestrel-${kind%% *}
            cloudhsm-cli key generate-asymmetric-pair $kind --public-label $label --private-label $label --private-attributes sign=true >/dev/null
            cloudhsm-cli key generate-file --encoding reference-pem --path $label.key --filter attr.label=$label attr.class=private-key >/dev/null
            openssl req -new -x509 -engine cloudhsm -key $label.key -subj /CN=localhost -addext subjectAltName=IP:127.0.0.1 -out server.pem
            serve $label.key
            serve pkcs11:object=$label
        done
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
            string.Concat(Enumerable.Repeat("served by a key in the HSM\n", 8)),
            Programs.Run("bash", ["-e", "-o", "pipefail", "-c", Script], environment, folder: _scratch.Folder).MustSucceed().Output
        );
    }

    public void Dispose() => _scratch.Dispose();
}
