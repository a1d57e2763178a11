using System.Net;
using System.Net.Security;
using Microsoft.AspNetCore.Http;
using Strongroom.Deployment;
using Strongroom.Deployment.Clients.Bundles;

namespace Strongroom.Manage.Tests.Deployment.Clients.Bundles;

public sealed class EndpointTrialTests
{
    private const string Accepted = "<Result><Arn>arn</Arn></Result>";
    private const string UnknownKey = "<Error><Code>InvalidClientTokenId</Code></Error>";

    private readonly TestClock _clock = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Accepted, null)]
    [InlineData("<Error><Code>SignatureDoesNotMatch</Code><Message>wrong clock</Message></Error>", "wrong clock")]
    [InlineData("<Error><Message>first&#10;second</Message></Error>", "first?second")]
    [InlineData("a proxy's page", "HTTP status 200")]
    public async Task Run_returns_a_failure_that_does_not_prove_a_stale_bundle(string answer, string? failure)
    {
        await using var server = await ScriptedServer.StartAsync(context => context.Response.WriteAsync(answer, context.RequestAborted));

        Assert.Equal(failure, await RunAsync(server, isRepair: false));
    }

    [Fact]
    public async Task Run_refuses_a_stale_key_unless_it_repairs_the_bundle()
    {
        await using var server = await ScriptedServer.StartAsync(context =>
        {
            _clock.Advance(TimeSpan.FromSeconds(3));
            return context.Response.WriteAsync(UnknownKey, context.RequestAborted);
        });

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => RunAsync(server, isRepair: false));

        Assert.StartsWith("The bundle is stale", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(BundleInstallation.NewCredentialsAdvice, refusal.Remedy);
        Assert.StartsWith("the key AKIAEXAMPLE is stale", await RunAsync(server, isRepair: true), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Run_waits_for_a_new_key_to_reach_the_server(bool isRepair)
    {
        var calls = 0;
        await using var server = await ScriptedServer.StartAsync(context =>
            context.Response.WriteAsync(Interlocked.Increment(ref calls) == 1 ? UnknownKey : Accepted, context.RequestAborted)
        );

        var trial = RunAsync(server, isRepair);
        _clock.Advance(await _clock.NextWaitAsync());

        Assert.Null(await trial);
    }

    [Theory]
    [InlineData(true, "127.0.0.1", "accepted")]
    [InlineData(true, "127.0.0.2", "its certificate does not have this name")]
    [InlineData(false, "127.0.0.1", "is not from the bundle's CA. Nothing was changed.")]
    public async Task Run_checks_the_CA_and_the_name_of_the_certificate(bool isTrusted, string name, string expected)
    {
        using var authority = new TestAuthority("endpoint");
        using var other = new TestAuthority("other");
        using var certificate = authority.IssueServer(IPAddress.Parse(name));
        var chain = SslStreamCertificateContext.Create(certificate, null, offline: true);
        await using var server = await ScriptedServer.StartAsync(context => context.Response.WriteAsync(Accepted, context.RequestAborted), new(() => chain));

        // A busy machine can miss the time limit.
        var outcome = await Waiting.ForAsync(TryAsync, text => !text.StartsWith("no answer", StringComparison.Ordinal));

        Assert.EndsWith(expected, outcome, StringComparison.Ordinal);

        async Task<string> TryAsync()
        {
            try
            {
                return await RunAsync(server, isRepair: false, isTrusted ? authority.Pem : other.Pem) ?? "accepted";
            }
            catch (RefusalException refusal)
            {
                Assert.Equal(Bundle.RenewalAdvice, refusal.Remedy);
                return refusal.Message;
            }
        }
    }

    [Fact]
    public async Task Run_does_not_blame_the_certificate_for_a_broken_connection()
    {
        await using var server = await ScriptedServer.StartAsync(context =>
        {
            context.Abort();
            return Task.CompletedTask;
        });

        var failure = await RunAsync(server, isRepair: false);

        Assert.NotNull(failure);
        Assert.DoesNotContain("certificate", failure, StringComparison.Ordinal);
    }

    private Task<string?> RunAsync(ScriptedServer server, bool isRepair, string? authority = null)
    {
        var bundle = new Bundle(1, "cluster-aaaaaaaaaaa", "", "", [])
        {
            Endpoint = authority is null ? server.Url.ToString() : $"https://{server.Url.Authority}",
            EndpointCa = authority,
            Region = "xx-central-1",
            AccessKeyId = "AKIAEXAMPLE",
            SecretAccessKey = "secret",
        };
        return EndpointTrial.RunAsync(bundle, isRepair, _clock, Cancel);
    }
}
