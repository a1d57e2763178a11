using System.Buffers.Text;
using Strongroom.Client;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Store.Heads;
using Strongroom.Wire;

namespace Strongroom.Deployment.Machines.Forks;

/// <summary>
/// Reports the repository's newest backups to one HSM after its start. Anybody who can write to the repository can forge them, so only the HSM decides
/// whether a backup stops it. Everything else is a warning.
/// </summary>
internal sealed class RepositoryCheck(Layout layout, HsmRecord hsm)
{
    private const int MaxProofs = 32;
    private const int MaxSignatures = 8;
    private const int MaxProofBytes = 512;

    // The HSM waits 10 s. A listing that takes longer still counts when it arrives.
    private static readonly TimeSpan ListWithin = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan ListAgainAfter = TimeSpan.FromSeconds(30);

    private readonly HsmClusterFiles _files = new(layout, hsm.Id);

    // The KMS's requests also read the proofs.
    private volatile WireBackupProof[] _proofs = [];
    private ListedBackup[]? _listed;
    private PollTimer? _retryTimer;
    private DateTime _hsmStart;
    private bool _isCompared;

    public static IEnumerable<Finding> FindWarnings(Layout layout, IEnumerable<HsmId> hsms) =>
        from text in hsms.Select(hsm => new HsmClusterFiles(layout, hsm).ReadBackupWarning()).Distinct()
        where text is { Length: > 0 }
        select new Finding(FindingKind.StoreMayBeOld, "store", text);

    /// <summary>Lists the backups after each start of the HSM, and has it compare them with its store.</summary>
    public async Task StepAsync(DeployedCluster cluster, CancellationToken cancel)
    {
        var regions = new RegionFiles(layout);
        if (regions.RegionsWithRepository is [])
        {
            _files.DeleteBackupWarning();
            return;
        }

        var started = _files.LastStart;
        if (started != _hsmStart || _retryTimer is { IsOver: true })
        {
            _hsmStart = started;
            _isCompared = false;
            _listed = null;
            _retryTimer = new PollTimer(ListAgainAfter);
            await ListBackupsAsync(() => regions.ReadTarget(regions.RegionOf(cluster))!, cancel);
        }

        if (!_isCompared && await AskHsmToCompareAsync(cancel) is { Epoch: > 0 } store)
        {
            _isCompared = true;
            WarnOfUnprovenBackup(new(store.Epoch, store.Sequence));

            // A restore elsewhere would show as a later epoch. Without one, any unknown HSM is a former member.
            if (_listed?.All(backup => backup.Entry!.Position!.Epoch <= store.Epoch) == true)
            {
                _files.WriteUnknownHsms([]);

                // Save the epoch only in this case. A store restored from an old backup has a lower epoch at first.
                _files.WriteReachedEpoch(store.Epoch);
            }
        }
    }

    /// <summary>Returns the KMS's heads in the backups that the HSM has authenticated. Any thread may call it.</summary>
    public async Task<string[]> ListKmsHeadsAsync(CancellationToken cancel) =>
        _proofs is not [] && await AskHsmToCompareAsync(cancel) is { } reply ? reply.KmsHeads.Split('\n') : [];

    // Returns the signature of each HSM's newest backup. One HSM's signature is not enough: an HSM that starts from
    // an old disk accepts signatures only from the HSMs that it knew then.
    private static IEnumerable<WireBackupProof> SignaturesOf(ListedBackup[] newestFirst) =>
        from backup in newestFirst.Where(backup => IsWellFormed(backup.Entry!.Position!.Signature)).DistinctBy(backup => backup.Entry!.Hsm)
        select new WireBackupProof(backup.Id, Convert.FromBase64String(backup.Entry!.Position!.Signature!));

    // Returns the backups' proofs: first the newest of each epoch, then the second newest of each, and so on.
    // The caller takes only the first proofs, and these must cover every epoch. That is because an HSM with an old disk
    // can decrypt only the proofs of that disk's epoch.
    private static IEnumerable<WireBackupProof> ProofsOf(ListedBackup[] newestFirst) =>
        from backupsOfEpoch in newestFirst.GroupBy(backup => backup.Entry!.Position!.Epoch)
        from ranked in backupsOfEpoch.Index()
        let proof = ranked.Item.Entry!.Position!.Proof
        where IsWellFormed(proof)
        orderby ranked.Index
        select new WireBackupProof(ranked.Item.Id, Convert.FromBase64String(proof));

    private static bool IsWellFormed(string? base64) => Base64.IsValid(base64, out var length) && length is > 0 and <= MaxProofBytes;

    // Lists the cluster's backups, and collects their proofs. After a failure, writes a warning and plans a retry.
    private async Task ListBackupsAsync(Func<RegionRecord> readRepository, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(ListWithin);
        string? cause;
        try
        {
            var all = await ListedBackup.ListAsync(readRepository(), deadline.Token);
            _listed = Array.FindAll(all, backup => backup is { Fault: null, Entry: { Position: not null } entry } && entry.Content == hsm.Cluster);
            var signatures = SignaturesOf(_listed).Take(MaxSignatures);
            _proofs = [.. signatures.Concat(ProofsOf(_listed)).Take(MaxProofs)];
            RestoredElsewhere.RecordUnknownHsms(layout, hsm, _listed);
            cause = Array.Find(all, backup => backup.IsUnread)?.Fault;
        }
        catch (Exception failed)
            when (failed is RefusalException or IOException or UnauthorizedAccessException or OperationCanceledException && !cancel.IsCancellationRequested)
        {
            cause = failed is OperationCanceledException ? "the repository does not answer" : failed.Message;
        }

        _retryTimer = cause is null ? null : new PollTimer(ListAgainAfter);
        _files.WriteBackupWarning(cause is null ? "" : $"the store of {hsm.Cluster} is not compared with the newest backup yet: {cause.TrimEnd('.')}");
    }

    // Warns if a backup claims to be newer than the HSM's store. A backup of this same store can't be newer, because
    // the backups were listed before the HSM reported its position.
    private void WarnOfUnprovenBackup(HeadPosition store)
    {
        var newer = _listed?.FirstOrDefault(backup => new HeadPosition(backup.Entry!.Position!.Epoch, backup.Entry.Position.Sequence) > store);
        if (newer is not null)
        {
            _files.WriteBackupWarning(
                $"{newer.Id} claims to be newer than the store of {hsm.Cluster}, but the HSM can't authenticate it. It is of another epoch or release, or forged"
            );
        }
    }

    private async Task<CompareBackupsReply?> AskHsmToCompareAsync(CancellationToken cancel)
    {
        try
        {
            await using var control = new ControlClient(layout.ControlSocket(hsm.Id));
            return await control.CompareBackupsAsync(_proofs, cancel);
        }
        catch (HsmUnreachableException)
        {
            return null;
        }
        catch (HsmRefusedException)
        {
            // Stop asking the HSM, because it would log each refusal.
            _proofs = [];
            _isCompared = true;
            return null;
        }
    }
}
