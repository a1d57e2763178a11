using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Kms.Maintenance;
using Strongroom.Kms.Records;
using Strongroom.Store.Anchors;
using Strongroom.Store.Heads;

namespace Strongroom.Deployment.Machines.Forks;

/// <summary>The heads that this machine's HSMs and its KMS server miss in a cluster's two stores. Only they decide that; this record collects their results.</summary>
internal sealed record ForkFacts(WitnessedHead[] OfHsms, WitnessedHead[] OfKms)
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(3);

    /// <summary>The own heads that admins have given up.</summary>
    public HeadId[] Abandoned { get; init; } = [];

    /// <summary>Whether the KMS server has checked its records and serves them, or the machine has none.</summary>
    public bool IsKmsChecked { get; init; }

    public WitnessedHead[] Missing => [.. OfHsms, .. OfKms];

    /// <summary>The missing heads that this machine has seen itself.</summary>
    public HeadId[] Own => [.. Missing.Where(witnessed => witnessed.IsOwn).Select(witnessed => witnessed.Head)];

    /// <summary>The id of the newest backup with commits that the store lacks; null if there is none.</summary>
    public string? Backup => FindBackupAfter(default);

    /// <summary>The end of this machine's anchors, as far as the stores lack them.</summary>
    public BackupPosition OwnEnd => new(OwnPosition(OfHsms).Epoch, OwnPosition(OfHsms).Sequence, OwnPosition(OfKms).Sequence);

    /// <summary>Returns the id of the newest backup that is ahead of both the store and the copy, or null.</summary>
    public string? FindBackupAfter((HeadId Cluster, HeadId Kms) copy) => FindBackup(OfHsms, copy.Cluster.Position) ?? FindBackup(OfKms, copy.Kms.Position);

    /// <inheritdoc cref="Machines.MachineState.IsAccepting"/>
    public static bool IsAccepting(Layout layout, DeployedCluster cluster) =>
        new OlderRecords(new KmsFiles(layout).Folder).IsUndecided
        && new ClusterControl(layout).Hsms(cluster).Any(hsm => new ForkFiles(layout.Hsm(hsm.Id)).Missing is []);

    public static async Task<ForkFacts> ReadAsync(Layout layout, DeployedCluster cluster, CancellationToken cancel)
    {
        var hsms = Array.ConvertAll(new ClusterControl(layout).Hsms(cluster), hsm => new ForkFiles(layout.Hsm(hsm.Id)));
        var (hasKms, kms) = await AskKmsAsync(layout, cluster, cancel);
        return new(OfHsms: [.. hsms.SelectMany(hsm => hsm.Missing)], OfKms: WitnessedHead.Parse(kms?.MissingHeads ?? []))
        {
            Abandoned = [.. hsms.Select(hsm => hsm.Abandoned).Append(HeadId.Parse(kms?.AbandonedHead)).OfType<HeadId>()],
            IsKmsChecked = !hasKms || kms?.Sequence is not null,
        };
    }

    // Returns the newest position that this machine has seen, or the default if it has seen none.
    private static HeadPosition OwnPosition(WitnessedHead[] heads) =>
        heads.Where(witnessed => witnessed.IsOwn).Select(witnessed => witnessed.Head.Position).DefaultIfEmpty().Max();

    // Returns the id of the backup with the newest of these heads. Null if no backup's head is later than `after`.
    private static string? FindBackup(WitnessedHead[] heads, HeadPosition after) =>
        heads.Where(witnessed => witnessed.IsOfBackup && witnessed.Head.Position > after).MaxBy(witnessed => witnessed.Head.Position)?.Witness;

    private static async Task<(bool HasKms, MaintenanceReport? Report)> AskKmsAsync(Layout layout, DeployedCluster cluster, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(AnswerWithin);
        try
        {
            var hasKms = new KmsFiles(layout).Read()?.Cluster == cluster.Cluster;
            return (hasKms, hasKms ? await MaintenanceSocket.AskAsync(layout.KmsSocket, new(), deadline.Token) : null);
        }
        catch (Exception silent)
            when (silent is RefusalException or IOException or UnauthorizedAccessException or OperationCanceledException && !cancel.IsCancellationRequested)
        {
            return (true, null); // The status of the KMS names the cause.
        }
    }
}
