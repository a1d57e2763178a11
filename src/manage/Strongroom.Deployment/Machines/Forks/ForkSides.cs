using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Store.Heads;

namespace Strongroom.Deployment.Machines.Forks;

/// <summary>
/// Keeps both sides of a fork on a machine that has seen commits which the cluster's store lacks. So admins lose no key, whichever side they choose.
/// Each step can be repeated.
/// </summary>
internal sealed class ForkSides(Layout layout, MachineList list, TimeProvider time)
{
    private readonly string _folder = Path.Combine(list.Files.Folder, "own-side");
    private readonly SideBackup _backup = new(layout, list.Cluster);

    /// <summary>This machine's side. It exists while <see cref="ForkReport.HasHistory"/> is true and the fork is not decided.</summary>
    public StorePair OwnSide => StorePair.InFolder(_folder);

    /// <summary>Whether the local etcd member's data may be replaced without losing a commit.</summary>
    public static bool AreSettled(MachineList list, ForkFacts facts) =>
        facts is { Missing: [], IsKmsChecked: true }
        && ForkReport.FindOpen(list) is null
        && (facts.Abandoned is [] || list.Notes.ReadFork()?.Head == IdOf(facts.Abandoned));

    /// <summary>Backs up both sides of an undecided fork, and saves the report after each step.</summary>
    public async Task BackUpBothSidesAsync(ForkFacts facts, CancellationToken cancel)
    {
        var report = ForkReport.FindOpen(list) ?? new ForkReport(IdOf(facts.Own)).Write(list);
        var store = FindMajorityStores();
        if (report.HasHistory is null)
        {
            var isExported = await ExportLostSideAsync(facts.Own, store, cancel);
            var position = isExported ? await OwnSide.ReadPositionAsync(cancel) : null;
            var commits = position is { KmsSequence: { } kmsSequence } ? position.Sequence + kmsSequence : 0;
            report = (report with { HasHistory = position is not null, Commits = commits }).Write(list);
        }

        if (report.HasHistory == true)
        {
            var comparison = await SideComparison.RunAsync(OwnSide, store, cancel);
            var newerBackup = facts.FindBackupAfter(await OwnSide.ReadHeadsAsync(cancel));
            report = (report with { Difference = comparison.Counts, NewerBackup = newerBackup }).Write(list);
            report = (report with { OwnBackup = await BackUpOwnAsync(comparison, cancel) }).Write(list);
        }

        var earlierBackup = report.StoreBackup;
        var storeBackup = await _backup.WriteAsync(store, "store", cancel);
        report = (report with { StoreBackup = storeBackup, HasFailed = false }).Write(list);
        if (earlierBackup is not null && earlierBackup != report.StoreBackup)
        {
            new SideBackupFiles(layout).Delete(earlierBackup);
        }
    }

    /// <summary>Closes a decided fork. If admins have given up this machine's side, backs that side up first.</summary>
    /// <remarks>They may have decided while this machine was off, so the side may not be exported yet.</remarks>
    /// <returns>The name of the backup that this has written; null if there is none.</returns>
    public async Task<string?> EndAsync(ForkFacts facts, CancellationToken cancel)
    {
        var report = list.Notes.ReadFork();
        if (facts.Abandoned is [])
        {
            DeleteReportAndExport();
            return null;
        }

        if (report is { IsAbandoned: true } && report.Head == IdOf(facts.Abandoned))
        {
            return null;
        }

        var hasHistory = ForkReport.FindOpen(list)?.HasHistory ?? await ExportAbandonedAsync(facts.Abandoned, cancel);
        var comparison = hasHistory ? await SideComparison.RunAsync(OwnSide, FindMajorityStores(), cancel) : null;
        var backup = comparison is null ? null : await BackUpOwnAsync(comparison, cancel);
        new ForkReport(IdOf(facts.Abandoned)) { IsAbandoned = true, OwnBackup = backup }.Write(list);
        ExportFolders.Delete(_folder);
        return backup;
    }

    /// <summary>Deletes the report and the exported side, for example after a recovery from that side.</summary>
    public void DeleteReportAndExport()
    {
        list.Notes.DeleteFork();
        ExportFolders.Delete(_folder);
    }

    private static string IdOf(HeadId[] heads) => string.Join(' ', heads.Select(head => $"{head.Position.Epoch}/{head.Position.Sequence}"));

    private async Task<string> BackUpOwnAsync(SideComparison comparison, CancellationToken cancel)
    {
        var name = await _backup.WriteAsync(OwnSide, $"of-{list.Member.Name}", cancel);
        new SideBackupFiles(layout).WriteDifferences(name, comparison.FormatDifferences(list.Member.Name));
        return name;
    }

    // Returns the stores as the other etcd members have them, because the local member may have its own side of a fork.
    // The local member is used only if there are no others.
    private StorePair FindMajorityStores()
    {
        string[] others = [.. list.Known.Where(machine => !list.IsOwn(machine)).Select(machine => machine.EtcdAddress)];
        var access = new EtcdAccess(others, list.Files.Trusted, list.Files.Certificate, list.Files.Key);
        return StorePair.InEtcd(layout, list.Cluster, others is [] ? list.StoreLocationWith([]) : access.StoreOf(list.Cluster.Id));
    }

    // Exports the side of the fork that admins have given up.
    // Returns false if no database has that side, or if this is the only machine.
    private async Task<bool> ExportAbandonedAsync(HeadId[] lost, CancellationToken cancel)
    {
        try
        {
            return list.Known.Length > 1 && await ExportLostSideAsync(lost, FindMajorityStores(), cancel);
        }
        catch (RefusalException) when (list.Data.IsSuspended)
        {
            return false; // The database is unreadable. MemberRepair keeps a copy, so no backup is needed.
        }
    }

    // Exports the local member's databases in turn, until one has the side of the fork that the store lacks.
    // Returns false if none has it. The current database comes first: it has the last writes before a power cut.
    private async Task<bool> ExportLostSideAsync(HeadId[] lost, StorePair store, CancellationToken cancel)
    {
        // The strictest test comes first. The others cover a member that was behind or ahead of its HSM.
        Func<Task<bool>>[] tests = [EndsWithLostHeadAsync, () => OwnSide.HasCommitsMissingInAsync(store, cancel), HasOwnRecordsAsync];
        RefusalException? lastFailure = null;
        foreach (var test in tests)
        {
            foreach (var database in list.Data.Databases)
            {
                try
                {
                    await new MemberExport(layout, list, time).RunAsync(database, _folder, cancel);
                    if (await test())
                    {
                        return true;
                    }
                }
                catch (RefusalException failed)
                {
                    lastFailure = failed;
                }
            }
        }

        // A database that could not be read may have the lost side, so false would be wrong then.
        return lastFailure is null ? false : throw lastFailure;

        async Task<bool> EndsWithLostHeadAsync()
        {
            var (cluster, kms) = await OwnSide.ReadHeadsAsync(cancel);
            return lost.Any(head => head.Hash == cluster.Hash || head.Hash == kms.Hash);
        }

        async Task<bool> HasOwnRecordsAsync() => (await SideComparison.RunAsync(OwnSide, store, cancel)).Counts.OnlyOnMachine != "";
    }
}
