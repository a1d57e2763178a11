using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Aws.Serving;
using Strongroom.Files;

namespace Strongroom.Kms.Machines;

/// <summary>The one place that decides whether this machine's copy of the deployment's records may authenticate a caller. It outlives restarts of the KMS.</summary>
internal sealed class RecordKeeper(KmsAvailability kms, DeploymentRecords records) : IRecordKeeper
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(20);

    // In case the file can't be written. Cleared when the KMS serves again.
    private volatile bool _isWithdrawn;

    public async Task<CommitAnswer> CommitAsync(long version, RecordWrite[] writes, CancellationToken cancel)
    {
        try
        {
            // A single machine queues the change instead of waiting for its KMS.
            var sync = kms.Sync ?? (records.Local.Home == RecordHome.SharedKms ? await AwaitStartAsync(cancel) : null);
            if (sync is null)
            {
                return new(CommitOutcome.Away, kms.ReadStatus().Text);
            }

            var isCommitted = await sync.CommitAsync(version, writes, cancel);
            return new(isCommitted ? CommitOutcome.Committed : CommitOutcome.Outdated);
        }
        catch (AwsException refusal) when (refusal.Code == RightsApproval.RefusalCode)
        {
            return new(CommitOutcome.Failed, refusal.Message) { IsRefused = true };
        }
        catch (Exception failed) when (IsFailure(failed))
        {
            var cause = KmsErrors.CauseOf(failed).TrimEnd('.');
            var wroteNothing = writes is [] || failed is AwsException { Code: KmsErrors.UnavailableCode };
            if (wroteNothing)
            {
                return new(CommitOutcome.Away, cause);
            }

            const string Advice = "Check whether it was made when `strongroom status` shows that the KMS serves.";
            return new(CommitOutcome.Failed, $"The KMS has not confirmed the change: {cause}. {Advice}");
        }
    }

    public async ValueTask FollowAsync(bool needsKms, CancellationToken cancel)
    {
        try
        {
            var sync = kms.Sync;
            var needsExistingKms = needsKms && (sync is not null || !kms.IsAbsent);
            var mustSync = needsExistingKms || _isWithdrawn || !records.Local.StandsAlone;
            if (mustSync)
            {
                sync ??= await kms.AwaitSyncAsync(cancel);
                await sync.FollowAsync(cancel);
            }
        }
        catch (Exception failed) when (IsFailure(failed))
        {
            if (needsKms)
            {
                throw failed as AwsException ?? KmsErrors.Unavailable(failed.Message);
            }

            var cause = KmsErrors.CauseOf(failed).TrimEnd('.');
            throw new AwsException(AwsException.Unavailable, $"This server can't read the current users: {cause}. You can retry the request.");
        }
    }

    /// <returns>Null if callers of the KMS can be authenticated.</returns>
    public async Task<Trouble?> FindTroubleAsync(CancellationToken cancel)
    {
        try
        {
            await FollowAsync(needsKms: true, cancel);
            return null;
        }
        catch (AwsException failed)
        {
            return new Trouble("users and access keys can't be read", KmsErrors.CauseOf(failed));
        }
    }

    /// <summary>Durably marks this server as refused by the HSMs. Its local records then authenticate nobody.</summary>
    public void MarkWithdrawn()
    {
        _isWithdrawn = true;
        try
        {
            records.Update(local => local.Home == RecordHome.File ? local : local with { IsWithdrawn = true });
        }
        catch (Exception failed) when (IsFailure(failed))
        {
            // The KMS calls this again at each attempt to start.
        }
    }

    public void ClearWithdrawal() => _isWithdrawn = false;

    // A command may follow `strongroom up` at once, and the KMS must first read all its records.
    private async Task<RecordSync> AwaitStartAsync(CancellationToken cancel)
    {
        var poll = new PollTimer(StartTimeout);
        while (kms.IsStarting && !poll.IsOver)
        {
            await poll.PauseAsync(cancel);
        }

        return await kms.AwaitSyncAsync(cancel);
    }

    // The KMS may stop during a call, and dispose what the call uses.
    private static bool IsFailure(Exception failed) =>
        failed is AwsException or IdentityException or IOException or UnauthorizedAccessException or ObjectDisposedException;
}
