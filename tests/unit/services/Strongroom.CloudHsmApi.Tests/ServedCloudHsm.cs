using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Serving;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Disk;
using Strongroom.Files;
using Strongroom.Wire;

namespace Strongroom.CloudHsmApi.Tests;

/// <summary>The CloudHSM API on a real server, over fake HSMs. One cluster is active, a day old, and so has its first backup.</summary>
public sealed class ServedCloudHsm : IAsyncLifetime
{
    private const string Region = "xx-central-1";
    private readonly TemporaryDirectory _folder = new();
    private readonly CancellationTokenSource _stop = new();
    private IdentityStore? _identities;
    private CloudHsmService? _api;
    private ApiServer? _server;
    private Task? _working;

    public Uri Url => _server!.Url;

    public AccessKey User { get; } = UniqueId.NewAccessKey(DateTimeOffset.UtcNow);

    /// <summary>Belongs to a user without a policy.</summary>
    public AccessKey Forbidden { get; } = UniqueId.NewAccessKey(DateTimeOffset.UtcNow);

    public ValueTask InitializeAsync()
    {
        _identities = new IdentityStore(Directory.CreateDirectory(Path.Combine(_folder.Path, "endpoint")).FullName);
        var account = _identities
            .Change(record =>
            {
                var (first, now) = (record.Accounts[0], DateTimeOffset.UtcNow);
                record = record.WithUser(first, "alice", now);
                record = record.WithPolicy(
                    record.FindUser(first, "alice"),
                    new UserPolicy("everything", """{"Statement":{"Effect":"Allow","Action":"*","Resource":"*"}}""")
                );
                record = record.WithKey(record.FindUser(first, "alice"), User).WithUser(first, "bob", now);
                return record.WithKey(record.FindUser(first, "bob"), Forbidden);
            })
            .Accounts[0];
        var fleet = new FakeFleet();
        fleet.MakeByCommand(HsmState.Active, DateTimeOffset.UtcNow.AddDays(-1));
        _api = new CloudHsmService(
            ApiFile.Open(new Layout(_folder.Path)),
            fleet,
            fleet,
            account,
            Region,
            TimeProvider.System,
            new PassedTime(null, TimeProvider.System, BootClock.System),
            NullLogger.Instance
        );
        _working = _api.RunAsync(_stop.Token);
        _server = ApiServer.Start(
            new IPEndPoint(IPAddress.Loopback, 0),
            certificate: null,
            _identities,
            [_api],
            NullLoggerFactory.Instance,
            TimeProvider.System
        );
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        await _server!.DisposeAsync();
        await _stop.CancelAsync();
        await _working!;
        _api!.Dispose();
        _stop.Dispose();
        _folder.Dispose();
    }

    /// <summary>Sends a body unchanged, with a valid signature.</summary>
    internal Task<(int Status, string Body)> SendAsync(string operation, string body, AccessKey? key = null)
    {
        var request = new TestRequest
        {
            Key = key ?? User,
            Service = "cloudhsm",
            Region = Region,
            Body = body,
        };
        request.Headers["X-Amz-Target"] = $"BaldrApiService.{operation}";
        return request.SendAsync(Url);
    }
}
