using System.Diagnostics;
using Strongroom.Audit;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.Simulation.Acts;

/// <summary>Backups, their store, and the evidence.</summary>
internal static class BackupActs
{
    public static Act[] All =>
        [
            new("back-up", 6, 60, (site, _) =>
                site.IsRegionAway ? null : new("back up", cancel => BackUpAsync(site, cancel)) { Logs = AuditOperation.BackupEnd }
            ),
            new("unmount-region", 3, 0, (site, _) =>
                site.IsRegionAway
                    ? null
                    : Plan.Event("the region's store is unreachable", () => Task.Run(() => Directory.Move(Site.BackupRepository, Site.UnmountedRepository)))
            ),
            new("mount-region", 20, 0, (site, _) => site.IsRegionAway ? Plan.Event("the region's store is back", () => Task.Run(() => Mount(site))) : null),
            new("damage-backup", 2, 30, (site, _) => site.IsRegionAway || site.Backups.Last is not { } last ? null : Damage(site, last)),
            // This takes as long as the deadline of a request, so only stories that name it use it.
            new("stall-region", 0, 0, (site, _) => site.IsRegionAway ? null : Stall(site)),
            new("expire-lost-backups", 4, 20, (site, _) =>
                site.IsRegionAway
                || !ForeignBackups.GroupByMachine(ApiFile.ReadFrom(site.Layout), EndpointRecord.DefaultRegion).Any(made => made.IsSilent(DateTimeOffset.UtcNow))
                    ? null
                    : ExpireLost(site)
            ),
            new("collect-evidence", 3, 0, (site, number) =>
                site.HasSharedStores ? null : Plan.Event("collect evidence", () => EvidenceRules.CheckAsync(site, lastActs: number % 2 == 0 ? null : number))
            ),
        ];

    public static Task BackUpAsync(Site site, CancellationToken cancel) =>
        new ManualBackups(site.Layout).StoreAsync(site.Cluster, EndpointRecord.DefaultRegion, withKms: true, null, TimeProvider.System, cancel);

    public static void Mount(Site site)
    {
        if (site.IsRegionAway)
        {
            Directory.Move(Site.UnmountedRepository, Site.BackupRepository);
        }
    }

    private static Plan Damage(Site site, BackupRules.Backup backup) => Plan.Event($"the region's store cuts {backup.Id} short", async () =>
        {
            using (var file = File.OpenWrite(site.Backups.FileOf(backup)))
            {
                file.SetLength(BackupRules.DamagedLength);
                file.Flush(flushToDisk: true);
            }

            site.Backups.ForgetLast();
            await site.Machine.PassAsync(TimeSpan.FromMinutes(2));
        });

    // Opening a named pipe blocks, as a file on a dead mount does.
    private static Plan Stall(Site site) => Plan.Event("a request to the region's store gets no answer", async () =>
        {
            var manifest = Path.Combine(Site.BackupRepository, $"backup-{ResourceName.Generate()}{BackupManifest.Ending}");
            using (var pipe = Process.Start("mkfifo", [manifest]))
            {
                await pipe.WaitForExitAsync();
            }

            await site.Machine.PassAsync(TimeSpan.FromMinutes(2));
            await BackUpAsync(site, CancellationToken.None);
            using var released = new FileStream(manifest, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
            File.Delete(manifest);
        });

    private static Plan ExpireLost(Site site) =>
        new("let the backups of lost machines expire", cancel =>
            new LostBackups(site.Layout, EndpointRecord.DefaultRegion).RequestAsync(
                site.Cluster.Cluster,
                7,
                includesLast: false,
                () => true,
                Transcript.Commands,
                TimeProvider.System,
                cancel
            )
        );
}
