using Strongroom.Audit;
using Strongroom.Deployment.Api.Records;
using Strongroom.Deployment.Backups;
using Strongroom.Deployment.Endpoint;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Regions;
using Strongroom.Deployment.Restore;

namespace Strongroom.Simulation.Acts;

/// <summary>Backups, their store, and the way back after the loss of the machine.</summary>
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
                    : Plan.Event("the region's store is unreachable", () => Task.Run(() => Directory.Move(Site.RegionStore, Site.UnmountedRegionStore)))
            ),
            new("mount-region", 20, 0, (site, _) => site.IsRegionAway ? Plan.Event("the region's store is back", () => Task.Run(() => Mount(site))) : null),
            new("lose-machine", 2, 800, (site, _) => Restore(site)) { RunsAlone = true },
            new("expire-lost-backups", 4, 20, (site, _) =>
                site.IsRegionAway
                || !ForeignBackups.In(ApiFile.ReadFrom(site.Layout), EndpointRecord.DefaultRegion).Any(made => made.IsSilent(DateTimeOffset.UtcNow))
                    ? null
                    : ExpireLost(site)
            ),
            new("collect-evidence", 3, 0, (site, number) =>
                Plan.Event("collect evidence", () => EvidenceRules.CheckAsync(site, lastActs: number % 2 == 0 ? null : number))
            ),
        ];

    public static Task BackUpAsync(Site site, CancellationToken cancel) =>
        new ManualBackups(site.Layout).StoreAsync(site.Cluster, EndpointRecord.DefaultRegion, withKms: true, null, TimeProvider.System, cancel);

    public static void Mount(Site site)
    {
        if (site.IsRegionAway)
        {
            Directory.Move(Site.UnmountedRegionStore, Site.RegionStore);
        }
    }

    /// <summary>Plans the restore of the last complete backup on an empty machine.</summary>
    public static Plan Restore(Site site)
    {
        var (backup, model) = (site.Backups.Last!, site.Model);
        return new($"the machine is lost; restore {backup.Id}", async cancel =>
        {
            await RestoreAsync(site, site.Backups.FileOf(backup), cancel);
            await AcceptAsync(site, cancel);
        })
        {
            BeforeAsync = async () =>
            {
                await site.StopAsync();
                model.Removed.UnionWith(site.Hsms.Select(hsm => hsm.Hsm));
                Folders.Delete(site.Layout.Root);
                Folders.Delete(EtcdServer.Data);
                Mount(site);
                site.Copies.Clear();
                site.Backups.Restored = Clock.Passed;
                model.LeftSealed.Clear();
                (model.Facts, model.MayLackLogs) = (backup.Facts, true);
                RestartWaitingPeriods(model);
                await site.Machine.StartAsync();
            },
            CheckAsync = EvidenceRules.ExpectAcceptance(site),
        };
    }

    public static async Task AcceptAsync(Site site, CancellationToken cancel)
    {
        site.Operator.MayEnrolKms = site.Operator.HasOldFiles = true;
        try
        {
            await new StoreAcceptance(site.Layout, site.Cluster, () => site.Admins.Credentials, Transcript.Commands, TimeProvider.System).RunAsync(cancel);
        }
        catch (RefusalException refusal)
        {
            // The operator enrols the server or renews the certificates next.
            Transcript.Add(refusal.Message);
            if (refusal.Problem != Problem.KmsNotEnrolled && !(refusal.Problem == Problem.Other && await site.Operator.SeesInvalidCertificateAsync()))
            {
                throw;
            }
        }
    }

    /// <summary>An older state may lack a cancellation, so every waiting period begins again: docs/operate/kms-servers.md.</summary>
    public static void RestartWaitingPeriods(Model model)
    {
        foreach (var key in WaitingPeriods.Subjects(model))
        {
            model.Scheduled[key] = Clock.Passed;
        }
    }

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

    private static async Task RestoreAsync(Site site, string file, CancellationToken cancel)
    {
        var backup = BackupFile.Read(file);
        var restore = new ClusterRestore(
            site.Layout,
            site.Passphrases,
            Transcript.Commands,
            TimeProvider.System,
            new RestoreOptions(FindRootKey(file, backup), null, false, false, false)
        );
        var wanted = new NewHsm(null, "a", Site.Safe, Store: site.Machine.Etcd?.Access.StoreOf(ClusterId.Parse(backup.Cluster)));
        var done = Path.Combine(site.Layout.Root, "restore-has-succeeded");
        if (!File.Exists(done))
        {
            _ = await restore.RunAsync(file, backup, wanted, [], [], cancel) is [var missing, ..] ? throw missing : 0;
            PrivateFile.Write(done, "");
        }
    }

    // The backup's card in the store has the root key.
    private static string? FindRootKey(string file, BackupFile backup)
    {
        var regionKey = Convert.FromHexString(File.ReadAllText(Path.Combine(Disk.Root, "backups.key")).Trim());
        var copy = Path.Combine(Site.Safe, $"{backup.Hsm}.root.key");
        if (StoredBackupCard.Read(File.ReadAllBytes(Path.ChangeExtension(file, StoredBackupCard.Ending)), regionKey).RootKey is { } key)
        {
            Files.DurableFile.Replace(copy, key, PrivateFile.OwnerOnly);
        }

        return backup.RootOfTrust == RootsOfTrust.InFile ? copy : null;
    }
}
