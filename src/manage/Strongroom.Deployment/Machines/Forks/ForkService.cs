using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Strongroom.Client;
using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Store;
using Strongroom.Store.Anchors;

namespace Strongroom.Deployment.Machines.Forks;

/// <summary>The control plane's work against old disks. It carries heads to the HSMs and the KMS, keeps the sides of a fork, and repairs the member of etcd.</summary>
public sealed class ForkService(Layout layout, ILogger log) : IDisposable
{
    private static readonly TimeProvider Time = TimeProvider.System;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(15);

    // A starting HSM waits for this loop.
    private static readonly TimeSpan StartsEvery = TimeSpan.FromSeconds(0.5);

    private readonly ConcurrentDictionary<string, RepositoryCheck> _checks = new();
    private readonly ConcurrentDictionary<string, ClusterRecords> _records = new();

    // Each of these belongs to one loop.
    private readonly HashSet<string> _clustersWithSavedStore = [];
    private MemberRepair? _repair;
    private PollTimer? _pause;

    /// <summary>The loops, for <see cref="Aws.Serving.WatchedLoops"/>.</summary>
    public (string Name, Func<CancellationToken, Task> Run)[] Loops =>
        [
            CreateLoop("comparing the store with the backups", StartsEvery, CheckRepositoryAsync),
            CreateLoop("keeping the sides of a fork", Interval, BackUpSidesAsync),
            CreateLoop("repairing the member of etcd", Interval, RepairMemberAsync),
        ];

    /// <summary>Lists the KMS heads known from backups and other servers. The KMS's store must have them.</summary>
    public async Task<string[]> ListKmsHeadsAsync(CancellationToken cancel)
    {
        var kms = new KmsFiles(layout).Require();
        var records = RecordsOf(kms.Cluster);
        if (!kms.IsShared && records.HasOtherMachines)
        {
            return []; // The other machines' backups may belong to another KMS.
        }

        var hsms = DeploymentFile.Read(layout).Hsms.Where(hsm => hsm.Cluster == kms.Cluster);
        var backupHeads = await Task.WhenAll(hsms.Select(hsm => GetRepositoryCheck(hsm).ListKmsHeadsAsync(cancel)));
        var serverHeads = kms.IsShared ? records.Read()?.Records.All(MissingKmsHead.Kind) : null;
        var otherServerHeads = (serverHeads ?? []).Where(missing => missing.Server != kms.Server);
        return [.. backupHeads.SelectMany(lines => lines), .. otherServerHeads.Select(missing => $"{missing.Head} {missing.Server}")];
    }

    /// <summary>Returns the HSMs of the KMS's cluster that a fork has stopped on this machine, even if they are sealed now.</summary>
    public string[] ListForkedHsms()
    {
        var cluster = new KmsFiles(layout).Require().Cluster;
        var hsms = DeploymentFile.Read(layout).Hsms.Where(hsm => hsm.Cluster == cluster);
        return [.. hsms.Where(hsm => new ForkFiles(layout.Hsm(hsm.Id)).Missing is not []).Select(hsm => hsm.Hsm)];
    }

    public void Dispose() => _repair?.Dispose();

    private static bool IsExpected(Exception failed) =>
        failed
            is RefusalException
                or StoreException
                or HsmRefusedException
                or HsmUnreachableException
                or IOException
                or UnauthorizedAccessException
                or FormatException;

    private (string, Func<CancellationToken, Task>) CreateLoop(string name, TimeSpan interval, Func<CancellationToken, Task> step)
    {
        var failures = new RepeatFilter(cause => log.ForkStepFailed(name, cause));
        Task StepAsync(CancellationToken cancel) => Task.Run(() => step(cancel), cancel);
        return (name, stop => Background.RepeatAsync(interval, Time, StepAsync, IsExpected, failures.Report, stop));
    }

    private RepositoryCheck GetRepositoryCheck(HsmRecord hsm) => _checks.GetOrAdd(hsm.Hsm, _ => new(layout, hsm));

    private ClusterRecords RecordsOf(string cluster) => _records.GetOrAdd(cluster, _ => new(layout, cluster));

    private Task CheckRepositoryAsync(CancellationToken cancel)
    {
        var deployment = DeploymentFile.Read(layout);
        return Task.WhenAll(
            from hsm in deployment.Hsms
            join cluster in deployment.Clusters on hsm.Cluster equals cluster.Cluster
            where layout.HasJoined(hsm.Id)
            select GetRepositoryCheck(hsm).StepAsync(cluster, cancel)
        );
    }

    internal async Task RepairMemberAsync(CancellationToken cancel)
    {
        // Don't repair a member that a join, a transfer, a recovery or a change of the address has stopped.
        if (MachineList.Find(layout) is not { Member: { Peers: not null, Transfer: null, IsRecovering: false } } list || new NextIdentity(list.Files).IsInUse)
        {
            return;
        }

        if (_repair?.Member != list.Member)
        {
            Dispose();
            _repair = new(layout, list, Time, log);
        }

        await _repair.StepAsync(cancel);
    }

    // During a fork, each round reads both sides completely. So each round is followed by a pause that is four times as
    // long, up to MaxPause.
    private async Task BackUpSidesAsync(CancellationToken cancel)
    {
        if (_pause is { IsOver: false })
        {
            return;
        }

        var began = Time.GetTimestamp();
        try
        {
            await BackUpSidesOnceAsync(cancel);
        }
        finally
        {
            var pauseTicks = Math.Min(4 * Time.GetElapsedTime(began).Ticks, MaxPause.Ticks);
            _pause = new PollTimer(TimeSpan.FromTicks(pauseTicks));
        }
    }

    // During a fork, backs up the cluster's store. If this machine has commits that the store lacks, it also backs up
    // this machine's side. When the fork is over, it cleans up.
    internal async Task BackUpSidesOnceAsync(CancellationToken cancel)
    {
        foreach (var cluster in DeploymentFile.Read(layout).Clusters.Where(cluster => cluster.Member is not { IsRecovering: true }))
        {
            var facts = await ForkFacts.ReadAsync(layout, cluster, cancel);
            var list = cluster.Member is null ? null : new MachineList(layout, cluster);
            PublishMissingKmsHead(cluster, facts);
            if (list is not null && facts.Own is not [])
            {
                await BackUpBothSidesAsync(list, facts, cancel);
            }
            else if (facts.Missing.Any(head => !head.IsOwn))
            {
                await SaveStoreOnceAsync(cluster, cancel);
            }
            else if (facts is { Missing: [], IsKmsChecked: true })
            {
                _clustersWithSavedStore.Remove(cluster.Cluster);
                if (list is not null && await new ForkSides(layout, list, Time).EndAsync(facts, cancel) is { } backup)
                {
                    log.MachineStep($"admins have given up this machine's side of a fork. It is in {Path.Combine(layout.Backups, backup)}");
                }
            }
        }
    }

    // Backs up both sides. A failure is also written to the fork's report, which the other machines show.
    private async Task BackUpBothSidesAsync(MachineList list, ForkFacts facts, CancellationToken cancel)
    {
        try
        {
            await new ForkSides(layout, list, Time).BackUpBothSidesAsync(facts, cancel);
        }
        catch (Exception failed) when (IsExpected(failed) && ForkReport.FindOpen(list) is { } report)
        {
            (report with { HasFailed = true }).Write(list);
            throw;
        }
    }

    // Backs up the store once per fork, because a recovery or a restore would replace it.
    private async Task SaveStoreOnceAsync(DeployedCluster cluster, CancellationToken cancel)
    {
        if (!_clustersWithSavedStore.Contains(cluster.Cluster))
        {
            var location = new ClusterStore(layout, cluster).Location;
            var kmsLocation = await new KmsInBackups(layout).FindStoreAsync(cluster, cancel) ?? "";
            await new SideBackup(layout, cluster).WriteAsync(new StorePair(location, kmsLocation), "store", cancel);
            _clustersWithSavedStore.Add(cluster.Cluster);
        }
    }

    // Tells the other KMS servers that the store lacks a head that this server has seen.
    // The record is never deleted. It loses its effect when the store has that head, or when admins accept the store.
    private void PublishMissingKmsHead(DeployedCluster cluster, ForkFacts facts)
    {
        var records = RecordsOf(cluster.Cluster);
        if (facts.OfKms is [{ IsOwn: true } own, ..] && new KmsFiles(layout).Read() is { IsShared: true } kms && records.Read() is not null)
        {
            records.Change(all => all.With(MissingKmsHead.Kind, new(kms.Server, own.Head.ToString())));
        }
    }
}
