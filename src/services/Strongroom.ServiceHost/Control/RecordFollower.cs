using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Files;
using Strongroom.Kms.Machines;

namespace Strongroom.ServiceHost.Control;

/// <summary>Updates the files of this machine that depend on the deployment's records, and records this server's version.</summary>
internal sealed class RecordFollower(Layout layout, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(5);

    private readonly DeploymentRecords _records = new EndpointFiles(layout).Records;
    private LocalRecords? _followed;

    public Task RunAsync(CancellationToken stop) => Background.RepeatAsync(Interval, TimeProvider.System, FollowAsync, stop);

    private async Task FollowAsync(CancellationToken cancel)
    {
        await Task.Yield();
        try
        {
            if (!ReferenceEquals(_records.Local, _followed))
            {
                _followed = UpdateFilesAndVersion();
            }
        }
        catch (Exception failed) when (failed is IdentityException or RefusalException or IOException or UnauthorizedAccessException or CryptographicException)
        {
            log.RecordsNotFollowed(failed.Message, RetryAfter.TotalSeconds);
            await Background.PauseAsync(RetryAfter, TimeProvider.System, cancel);
        }
    }

    private LocalRecords UpdateFilesAndVersion()
    {
        var local = _records.Local;
        new EndpointSetup(layout, time).SyncWithRecords();
        var kms = new KmsFiles(layout).Read();
        if (kms is not null && local is { Revision: > 0, Home: RecordHome.SharedKms, IsWithdrawn: false })
        {
            var version = new ServerVersion(kms.Server, InstalledPrograms.Version);
            if (local.Committed.Find(ServerVersion.Kind, version.Server) != version)
            {
                _records.Change(all => all.With(ServerVersion.Kind, version));
            }
        }

        return local;
    }
}
