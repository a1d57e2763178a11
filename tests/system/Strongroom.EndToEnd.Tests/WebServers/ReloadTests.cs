using System.Diagnostics;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.WebServers;

/// <summary>Web servers under ab and h2load while they are reloaded again and again: nothing fails, and every handshake costs the HSM one signature.</summary>
[Collection(typeof(SharedDeployment))]
[Trait("Suite", "other-programs")]
public sealed class ReloadTests(QuickstartDeployment deployment)
{
    private static readonly TimeSpan Soak = Environment.GetEnvironmentVariable("STRONGROOM_SOAK") == "1" ? TimeSpan.FromMinutes(1) : TimeSpan.Zero;

    [Theory]
    [InlineData("nginx")]
    [InlineData("prefork")]
    [InlineData("event")]
    public async Task Every_handshake_succeeds_and_is_signed_by_the_HSM_through_the_pkcs11_engine(string server)
    {
        using var keys = new Pkcs11EngineKeys(deployment);
        await ReloadUnderLoadAsync(keys, server);
    }

    [Theory]
    [InlineData("nginx")]
    [InlineData("prefork")]
    [InlineData("event")]
    public async Task Every_handshake_succeeds_and_is_signed_by_the_HSM_through_the_cloudhsm_engine(string server)
    {
        using var keys = new CloudHsmEngineKeys(deployment);
        await ReloadUnderLoadAsync(keys, server);
    }

    [Theory]
    [InlineData("nginx")]
    [InlineData("prefork")]
    [InlineData("event")]
    [InlineData("HAProxy")]
    public async Task Every_handshake_succeeds_and_is_signed_by_the_HSM_through_the_cloudhsm_provider(string server)
    {
        using var keys = new CloudHsmProviderKeys(deployment);
        await ReloadUnderLoadAsync(keys, server);
    }

    [Fact]
    public async Task Every_handshake_succeeds_and_is_signed_by_the_HSM_through_HAProxy()
    {
        using var keys = new CloudHsmEngineKeys(deployment);
        await ReloadUnderLoadAsync(keys, "HAProxy");
    }

    private async Task ReloadUnderLoadAsync(ServerKeys keys, string kind)
    {
        using var server = WebServer.Start(kind, keys);
        await ReloadUnderLoadAsync(server, kind);
    }

    private async Task ReloadUnderLoadAsync(WebServer server, string kind)
    {
        var before = deployment.Signatures();
        var address = deployment.Address();
        long Signed() => TestDeployment.MetricOf(address, "strongroom_operations_total", "use=\"sign\"", "result=\"ok\"");
        using var end = new CancellationTokenSource();

        var loads = Task.WhenAll(
            Again(() => LoadTools.Ab(server.EcPort, "TLS1.2"), end.Token),
            Again(() => LoadTools.Ab(server.EcPort, "TLS1.3"), end.Token),
            Again(() => LoadTools.Ab(server.RsaPort, "TLS1.2"), end.Token),
            Again(() => LoadTools.Ab(server.RsaPort, "TLS1.3"), end.Token),
            Again(() => LoadTools.H2Load(server.EcPort), end.Token),
            Again(() => LoadTools.H2Load(server.RsaPort), end.Token)
        );
        var reloads = 0;
        for (var began = Stopwatch.GetTimestamp(); !loads.IsCompleted && (reloads < 2 || Stopwatch.GetElapsedTime(began) < Soak); reloads++)
        {
            // The server is under load when it is reloaded.
            var signed = Signed();
            Waiting.Until(() => loads.IsCompleted || Signed() >= signed + LoadTools.Requests, "the load goes on");
            server.Reload();

            // Each new process of Apache logs in at its first signature and serves the same port first. On a busy machine, a reload that did not wait for both
            // ports could always end the process before it serves the second port.
            LoadTools.Ab(server.EcPort, "TLS1.3", requests: 1);
            LoadTools.Ab(server.RsaPort, "TLS1.3", requests: 1);
        }

        await end.CancelAsync();
        var handshakes = ((await loads).Sum() * LoadTools.Requests) + (2 * reloads);
        TestContext.Current.SendDiagnosticMessage("{0}: {1} handshakes, {2} reloads", kind, handshakes, reloads);
        Assert.True(
            before + handshakes == deployment.Signatures(),
            $"{handshakes} handshakes, {deployment.Signatures() - before} signatures\n{server.ErrorLog}"
        );
    }

    // Repeats the load until the end, at least once. Returns the number of rounds.
    private static Task<int> Again(Action load, CancellationToken end) =>
        Task.Run(
            () =>
            {
                var rounds = 0;
                do
                {
                    load();
                    rounds++;
                } while (!end.IsCancellationRequested);
                return rounds;
            },
            CancellationToken.None
        );
}
