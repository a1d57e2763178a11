using Strongroom.Aws.Records;
using Strongroom.Store;

namespace Strongroom.Kms.Machines;

/// <summary>Writes the deployment's records in the KMS's store.</summary>
internal sealed class DeploymentWriter(RecordStore store)
{
    // The rest of a transaction is for both heads, the paths and the encryption.
    private const int MaxWrites = StoreLimits.Operations - 6;
    private const int MaxBytes = StoreLimits.TransactionBytes - 100_000;

    // A server with shared records needs an HSM to write them. Without this limit, one waiting write would hold up all calls.
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(10);

    public static async Task<bool> WithTimeLimitAsync(Func<CancellationToken, Task<bool>> write, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(WriteTimeout);
        try
        {
            return await write(limit.Token);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw KmsErrors.Unavailable("no HSM or no store answers");
        }
    }

    /// <summary>Calls <see cref="WriteAsync"/> with a time limit, for records in the stage Complete.</summary>
    public Task<bool> CommitAsync(StoredDeployment basis, RecordWrite[] writes, CancellationToken cancel) =>
        WithTimeLimitAsync(limit => WriteAsync(basis, writes, DeploymentStage.Complete, copied: 0, limit), cancel);

    /// <summary>Commits writes in order, each commit with a new head. A large change takes several commits.</summary>
    /// <param name="basis">The records from which the writes were computed.</param>
    /// <param name="interimStage">The stage until the last commit.</param>
    /// <param name="copied">After a rollback of the store: the revision of the local copy that is restored.</param>
    /// <returns>False if another commit came first.</returns>
    /// <exception cref="AwsException">The write failed. KeyUnavailableException means nothing was written.</exception>
    public async Task<bool> WriteAsync(StoredDeployment basis, RecordWrite[] writes, DeploymentStage interimStage, long copied, CancellationToken cancel)
    {
        var expected = basis.Head;
        var portions = SplitIntoPortions(writes);
        foreach (var portion in portions)
        {
            var getsLastHead = portion == portions[^1] || HasOnlyObservations(expected, writes, interimStage);
            var head = getsLastHead ? FinalHead(expected, writes, interimStage, copied) : DeploymentHead.New(expected?.Revision ?? 0, interimStage);
            try
            {
                if (!await store.ChangeAsync(set => TryPut(set, expected, head, portion), cancel))
                {
                    return false;
                }
            }
            catch (Exception failed) when (portion != portions[0] && failed is (AwsException or OperationCanceledException))
            {
                throw KmsErrors.Internal($"only a part of a large change was written: {failed.Message}");
            }

            expected = head;
        }

        return true;
    }

    // Returns the head for a change's last commit. After a rollback, the store adopts the newer copy's revision.
    private static DeploymentHead FinalHead(DeploymentHead? before, RecordWrite[] writes, DeploymentStage interimStage, long copyRevision)
    {
        var revision = before?.Revision ?? 0;
        if (interimStage == DeploymentStage.WentBack)
        {
            return DeploymentHead.New(Math.Max(revision, copyRevision), DeploymentStage.Recovered);
        }

        return HasOnlyObservations(before, writes, interimStage)
            ? DeploymentHead.New(revision, before!.Stage)
            : DeploymentHead.New(revision + 1, DeploymentStage.Complete);
    }

    // Whether the writes are only the servers' own notes, such as last uses. These don't raise the revision.
    // Otherwise restored records could look as new as a machine's copy.
    private static bool HasOnlyObservations(DeploymentHead? before, RecordWrite[] writes, DeploymentStage interimStage) =>
        interimStage != DeploymentStage.WentBack
        && before is { Stage: DeploymentStage.Complete or DeploymentStage.Recovered }
        && writes is not []
        && writes.All(write => ObservedRecords.Contains(write.Path));

    // Returns false if another commit came first.
    private static bool TryPut(ChangeSet set, DeploymentHead? expected, DeploymentHead head, List<RecordWrite> writes)
    {
        if (set.Deployment().Head != expected)
        {
            return false;
        }

        set.Put(head, writes);
        return true;
    }

    private static List<List<RecordWrite>> SplitIntoPortions(RecordWrite[] writes)
    {
        List<List<RecordWrite>> portions = [new()];
        var bytes = 0;
        foreach (var write in writes)
        {
            var size = write.Content?.Length ?? 0;
            if (size > MaxBytes)
            {
                throw KmsErrors.LimitExceeded($"The record {write.Path} would have {size} bytes, but at most {MaxBytes} can be stored.");
            }

            if (portions[^1].Count == MaxWrites || bytes + size > MaxBytes)
            {
                portions.Add([]);
                bytes = 0;
            }

            portions[^1].Add(write);
            bytes += size;
        }

        return portions;
    }
}
