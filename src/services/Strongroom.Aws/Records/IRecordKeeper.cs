namespace Strongroom.Aws.Records;

/// <summary>The KMS server of this machine, which commits the deployment's records in its store.</summary>
public interface IRecordKeeper
{
    /// <summary>Commits writes, and updates this machine's copy before it returns. Without writes, it only updates the copy.</summary>
    /// <param name="version">The <see cref="LocalRecords.Version"/> from which the writes were computed.</param>
    Task<CommitAnswer> CommitAsync(long version, RecordWrite[] writes, CancellationToken cancel);

    /// <summary>Ensures that this machine's copy is new enough to authenticate a caller. Only the servers' process needs this.</summary>
    /// <param name="needsKms">Whether the call goes to the KMS. Then it waits for a KMS that is starting.</param>
    /// <exception cref="AwsException">The current records can't be read.</exception>
    ValueTask FollowAsync(bool needsKms, CancellationToken cancel) => ValueTask.CompletedTask;
}
