using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.Simulation.Acts;

/// <summary>Somebody copies the disk, and later puts one folder back.</summary>
internal static class OldCopyActs
{
    private const int MaxCopies = 2;

    public static Act[] All =>
        [
            new("copy-disk", 10, 0, (site, _) => site.IsRegionAway ? null : Plan.Event("copy the disk", () => CopyAsync(site))),
            // The store lists the machines, and the operator can't repair an older list.
            OnCopy("old-cluster-store", 5, 150, (site, copy, _) => copy.Hosts.SequenceEqual(site.Hosts) ? ClusterStore(site, copy) : null),
            OnCopy("old-kms-store", 2, 80, (site, copy, _) => site.HasLocalStores ? KmsStore(site, copy) : null),
            OnCopy("old-kms-folder", 1, 0, (site, copy, _) => site.HasLocalStores ? KmsFolder(site, copy) : null),
            OnCopy("old-hsm-folder", 2, 0, (site, copy, number) =>
                site.HasSharedStores
                    ? null
                    : Act.On(site.Hsms.Where(hsm => Directory.Exists(copy.Of(site.FolderOf(hsm.Hsm)))), number, hsm => HsmFolder(site, copy, hsm.Hsm))
            ),
            OnCopy("old-endpoint-folder", 1, 0, (site, copy, _) => Directory.Exists(copy.Of(site.Layout.Root)) ? EndpointFolder(site, copy) : null),
            OnCopy("old-region-store", 1, 0, (site, copy, _) => site.IsRegionAway || site.HasSharedStores ? null : BackupRepository(site, copy)),
            OnCopy("old-backup", 3, 0, (site, copy, _) => Backup(site, copy)),
        ];

    private static Act OnCopy(string name, int weight, int writes, Func<Site, OldCopy, int, Plan?> plan) =>
        new(name, weight, writes, (site, number) => site.IsAnyAway ? null : Act.On(site.Copies, number, copy => plan(site, copy, number / MaxCopies)));

    private static async Task CopyAsync(Site site)
    {
        if (site.Copies.Count == MaxCopies)
        {
            Folders.Delete(site.Copies[0].Folder);
            site.Copies.RemoveAt(0);
        }

        var copy = new OldCopy(Path.Combine(Site.Scratch, site.Model.NewName("copy")), site.Model.Facts, Clock.Passed, site.Backups.Last!, site.Model.Epoch)
        {
            Hosts = [.. site.Hosts],
            HadShortRetention = site.Model.Is(UserActs.Retention, UserActs.ShortRetention),
        };
        await site.Machine.PauseAsync(() => Folders.Copy(Disk.Root, copy.Folder));
        site.Copies.Add(copy);
    }

    private static Plan ClusterStore(Site site, OldCopy copy)
    {
        var plan = site.HasLocalStores
            ? PutBack(site, copy, site.Layout.Cluster(ClusterId.Parse(site.Cluster.Cluster)), Model.Cluster)
            : PutBack(site, copy, EtcdServer.Data, Model.Cluster, Model.Kms);
        site.Model.Scheduled.Clear();
        return WithAcceptance(site, copy, plan, Model.Cluster) with
        {
            MayNeedRestore = site.HasLocalStores ? copy.IsPastRetention && copy.Epoch < site.Model.Epoch : MayHaveUnusableKeys(copy),
        };
    }

    private static Plan KmsStore(Site site, OldCopy copy)
    {
        return KmsRecords(site, copy, Plan.Event($"put back the KMS's store from {copy}", () => WhileStoppedAsync(site, Replace)));

        void Replace()
        {
            var store = new KmsFiles(site.Layout).Store;
            Array.ForEach([store, store + "-wal", store + "-shm"], File.Delete);
            Array.ForEach(Array.FindAll([store, store + "-wal"], file => File.Exists(copy.Of(file))), file => Folders.CopyFile(copy.Of(file), file));
            site.Model.Facts = site.Model.Facts.BackTo(copy.Facts, Model.Kms);
        }
    }

    private static Plan KmsFolder(Site site, OldCopy copy) => KmsRecords(site, copy, PutBack(site, copy, new KmsFiles(site.Layout).Folder, Model.Kms));

    private static Plan KmsRecords(Site site, OldCopy copy, Plan putBack)
    {
        // The copy may lack a cancellation, so keys that are in use now must get a new waiting period.
        site.Model.Scheduled.Clear();
        foreach (var key in WaitingPeriods.Subjects(site.Model).Where(key => !WaitingPeriods.IsWaiting(site.Model, key)))
        {
            site.Model.Scheduled[key] = Clock.Passed;
        }

        return WithAcceptance(site, copy, putBack, Model.Kms) with
        {
            MayNeedRestore = MayHaveUnusableKeys(copy),
        };
    }

    private static Plan WithAcceptance(Site site, OldCopy copy, Plan putBack, string path)
    {
        // An HSM that was sealed since the copy can't know that the store is older.
        var (isOlder, informed) = (site.Model.Facts.DiffersFrom(copy.Facts, path), site.UnsealedHsms.Select(hsm => hsm.Hsm).ToArray());
        return putBack with
        {
            BeforeAsync = async () =>
            {
                await putBack.BeforeAsync!();
                await site.Machine.PassAsync(TimeSpan.FromSeconds(10));
                var status = await new StatusReader(site.Layout).ReadAsync(CancellationToken.None);
                var serves = path == Model.Kms ? status.ServersServe : status.Hsms.Any(hsm => hsm.IsServing && informed.Contains(hsm.Hsm));
                BrokenRuleException.ThrowIf(isOlder && serves, "an older state serves without an acceptance", path);
            },
            RunAsync = cancel => RestoreActs.AcceptAsync(site, cancel),
            CheckAsync = isOlder ? EvidenceRules.ExpectAcceptance(site) : null,
        };
    }

    // The HSMs may have deleted one of its keys, or the domain key of all.
    private static bool MayHaveUnusableKeys(OldCopy copy) =>
        copy.IsPastRetention
        || (Clock.Passed - copy.Made).TotalDays > 7
        || copy.Facts.In(KmsKeyActs.Keys).Any(key => copy.Facts[key].Contains(KmsKeyActs.Pending));

    private static Plan HsmFolder(Site site, OldCopy copy, string hsm)
    {
        // People edit this file themselves.
        var settings = site.Layout.HsmSettings(HsmId.Parse(hsm));
        var text = File.ReadAllText(settings).Contains("\"durable\"", StringComparison.Ordinal) ? "\"durable\"" : "\"kernel\"";
        File.WriteAllText(copy.Of(settings), File.ReadAllText(copy.Of(settings)).Replace("\"kernel\"", text, StringComparison.OrdinalIgnoreCase));
        site.Model.Expendable.Add(hsm);
        return PutBack(site, copy, site.FolderOf(hsm)) with { MayNeedRestore = site.UnsealedHsms.All(other => other.Hsm == hsm) };
    }

    private static Plan EndpointFolder(Site site, OldCopy copy) => PutBack(site, copy, new EndpointFiles(site.Layout).Folder);

    private static Plan BackupRepository(Site site, OldCopy copy)
    {
        site.Backups.ForgetLast();
        return PutBack(site, copy, Site.BackupRepository);
    }

    private static Plan Backup(Site site, OldCopy copy) => Plan.Event($"copy the backup from {copy} into DIR/regions", async () =>
        {
            var id = $"backup-{ResourceName.Generate()}";
            var content = await File.ReadAllBytesAsync(copy.Of(Path.Combine(Site.BackupRepository, $"{copy.Backup.Id}.backup")));
            site.Backups.AddCopy(copy.Backup, id);
            Files.DurableFile.Replace(Path.Combine(site.Layout.RegionBackups(EndpointRecord.DefaultRegion), $"{id}.backup"), content, PrivateFile.OwnerOnly);
            await site.Machine.PassAsync(TimeSpan.FromSeconds(5));
        });

    private static Plan PutBack(Site site, OldCopy copy, string folder, params string[] subjects) =>
        Plan.Event($"put back {Path.GetRelativePath(Disk.Root, folder)} from {copy}", () => WhileStoppedAsync(site, () =>
            {
                Folders.Copy(copy.Of(folder), folder);
                site.Model.Facts = subjects.Aggregate(site.Model.Facts, (facts, path) => facts.BackTo(copy.Facts, path));
            }));

    private static async Task WhileStoppedAsync(Site site, Action change)
    {
        await site.StopAsync();
        change();
        Disk.SyncAll();
        site.Model.MayLackLogs = site.Operator.HasOldFiles = true;
        await site.StartAsync();
        await HsmActs.UnsealAllAsync(site);
    }
}
