using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Manage.Tests.Deployment.Disk;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

public sealed class HealthWatchTests : EmptyDeployment
{
    [Fact]
    public async Task Checks_that_fail_are_a_finding_and_are_logged()
    {
        Put(Layout.DeploymentFile, "{");
        var log = new KeptLog();

        // The damaged file ends the checks before they read the console's settings.
        using var watch = new HealthWatch(Layout, new HealthReader(Layout, TimeProvider.System, () => [], null!), new(Layout, log), log);
        using var stop = new CancellationTokenSource();
        var checking = watch.Loops.Single(loop => loop.Name == "checking the health").Run(stop.Token);

        var findings = await Waiting.ForAsync(() => watch.ReadRecentAsync(Cancel), found => found.OfKinds(FindingKind.CheckFailed).Any());
        await stop.CancelAsync();
        await checking;

        Assert.Contains(Layout.DeploymentFile, Assert.Single(findings.OfKinds(FindingKind.CheckFailed)).Text, StringComparison.Ordinal);
        Assert.StartsWith($"new finding {FindingKind.CheckFailed.Code}: ", Assert.Single(log.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Finding_is_logged_once_when_it_begins_and_once_when_it_ends()
    {
        var log = new KeptLog();
        using var watch = Watch(log);
        Put(Layout.DeploymentFile, "{");
        await CheckAsync();
        await CheckAsync();
        Assert.Single(log.Lines);

        File.Delete(Layout.DeploymentFile);
        await CheckAsync();

        Assert.Contains("new finding no-hsm: There is no HSM yet", log.Lines);
        Assert.Equal("the finding check-failed about health has ended", log.Lines.Last());
        Assert.Equal(LogLevel.Error, log.Levels["new finding no-hsm: There is no HSM yet"]);
        Assert.DoesNotMatch($"new finding {FindingKind.Passed.Code}:", string.Join('\n', log.Lines));

        Task CheckAsync() => Task.WhenAll(watch.CheckWhenDueAsync(Cancel), watch.ReadRecentAsync(Cancel));
    }

    [Fact]
    public async Task Check_records_the_withdrawal_of_a_KMS_server_that_it_has_seen()
    {
        await using var site = new ScriptedServingHsm();
        site.Hsm.On((ProbeRequest _) => new ProbeReply("", 1, ""));
        var log = new KeptLog();
        var reader = new HealthReader(site.Layout, new TestClock(), () => [], new AbsentSetting(At("absent.json")));
        using var watch = new HealthWatch(site.Layout, reader, new(site.Layout, log), log);

        await SeeAsync("kms-kept", "kms-stolen");
        await SeeAsync("kms-kept");

        Assert.Equal("kms-stolen", Assert.Single(new SeenKmsServers(site.Layout, site.Cluster.Id).ReadWithdrawn()));

        Task SeeAsync(params string[] servers)
        {
            var lags = servers.ToDictionary(server => server, _ => 0UL);
            site.Hsm.Report = site.Hsm.Report with
            {
                Module = new() { Users = 1, KmsLagSeconds = lags },
            };
            return Task.WhenAll(watch.CheckWhenDueAsync(Cancel), watch.ReadRecentAsync(Cancel));
        }
    }

    [Fact]
    public void Certificate_is_an_outage_only_when_it_is_invalid()
    {
        new EndpointSetup(Layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        var files = new EndpointFiles(Layout);
        using var before = Watch(new KeptLog());
        Assert.Empty(before.ListOutages());

        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var start = DateTimeOffset.UnixEpoch;
        var request = new CertificateRequest("CN=old", key, HashAlgorithmName.SHA256);
        using var expiring = request.CreateSelfSigned(start, DateTimeOffset.UtcNow.AddDays(2));
        Put(files.Certificate, expiring.ExportCertificatePem());
        using var meanwhile = Watch(new KeptLog());
        Assert.Empty(meanwhile.ListOutages());

        using var expired = request.CreateSelfSigned(start, start.AddDays(1));
        Put(files.Certificate, expired.ExportCertificatePem());
        File.Delete(files.Key);
        using var after = Watch(new KeptLog());

        Assert.Equal(FindingKind.EndpointCertificateInvalid, Assert.Single(after.ListOutages()).Kind);
        var own = after.Diagnose(new(Layout.Root, 1, []) { Endpoint = Healthy.Status.Endpoint });
        Assert.Equal(files.Key, Assert.Single(own.OfKinds(FindingKind.KeyFileMissing)).Subject);
    }

    private HealthWatch Watch(KeptLog log) =>
        new(Layout, new HealthReader(Layout, TimeProvider.System, () => [], new AbsentSetting(At("absent.json"))), new(Layout, log), log);

    private sealed class AbsentSetting(string file) : SharedSetting("absent", file)
    {
        public override JsonNode? Read() => null;

        public override void Write(JsonNode? value) => throw new NotSupportedException();
    }

    private sealed class KeptLog : ILogger
    {
        public ConcurrentQueue<string> Lines { get; } = new();

        public ConcurrentDictionary<string, LogLevel> Levels { get; } = new();

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            var line = formatter(state, exception);
            Levels[line] = logLevel;
            Lines.Enqueue(line);
        }
    }
}
