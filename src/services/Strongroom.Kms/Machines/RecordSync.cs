using Microsoft.Extensions.Logging;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Files;

namespace Strongroom.Kms.Machines;

/// <summary>Runs the updates of this machine's copy of the deployment's records and the commits of changes, one at a time.</summary>
#pragma warning disable CA1001 // Disposing the semaphore would leave its waiters waiting forever, and it holds no handle.
internal sealed class RecordSync(
    RecordStore store,
    DeploymentRecords records,
    EnrolledServers servers,
    RightsGate rights,
    CopyReconciler reconciler,
    ILogger log
)
#pragma warning restore CA1001
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan ServerRefreshInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SettingInterval = TimeSpan.FromSeconds(2);

    private readonly DeploymentWriter _writer = new(store);

    // Allows one update or commit at a time, and guards the writing of _synced.
    private readonly SemaphoreSlim _lock = new(1);
    private volatile Synced? _synced;
    private string? _failure;

    private sealed record Synced(StoredDeployment Stored, LocalRecords Local, RecordHome Home);

    public EnrolledServers Servers => servers;

    /// <inheritdoc cref="Withdrawals.UndonePolicies"/>
    public string[] UndonePolicies => reconciler.UndonePolicies;

    private bool IsSynced =>
        _synced is { } last
        && ReferenceEquals(last.Stored, store.State.Deployment)
        && last.Home == servers.Home
        && ReferenceEquals(last.Local, records.TryReadLocal());

    /// <summary>The first update, before the KMS answers a call.</summary>
    public Task StartAsync(CancellationToken cancel) => RunStepAsync(SyncAsync, cancel);

    /// <summary>The background work, for <see cref="Aws.Serving.WatchedLoops"/>.</summary>
    public (string Name, Func<CancellationToken, Task> Run)[] Loops =>
        [
            ("updating this machine's copy of the users", stop =>
                Background.RepeatAsync(store.IsShared ? Interval : 2 * Interval, TimeProvider.System, cancel => RunStepAsync(SyncAsync, cancel), stop)
            ),
            ("looking for other machines", stop => Background.RepeatAfterPauseAsync(ServerRefreshInterval, TimeProvider.System, servers.RefreshAsync, stop)),
            ("following the setting approve-rights", stop =>
                Background.RepeatAsync(SettingInterval, TimeProvider.System, cancel => RunStepAsync(rights.FollowSettingAsync, cancel), stop)
            ),
        ];

    /// <summary>Ensures that this machine's copy of the records lags the store by at most a second.</summary>
    public async ValueTask FollowAsync(CancellationToken cancel)
    {
        await store.EnsureFreshAsync();
        if (!IsSynced)
        {
            await SyncAsync(cancel);
        }
    }

    /// <inheritdoc cref="IRecordKeeper.CommitAsync"/>
    /// <returns>False if the writes were computed from outdated records.</returns>
    public async Task<bool> CommitAsync(long version, RecordWrite[] writes, CancellationToken cancel)
    {
        await store.ReadNewestAsync();
        await _lock.WaitAsync(cancel);
        using var releasedOnExit = new EnteredSemaphore(_lock);
        var (stored, local, _) = await UpdateAsync(cancel);
        if (writes is [] || local.Version != version)
        {
            return writes is []; // Nothing to write counts as committed.
        }

        var operation = RightsGain.Describe(stored.Records, writes);
        var isCommitted = await rights.WriteApprovedAsync(operation, () => _writer.CommitAsync(stored, writes, cancel), cancel);
        await UpdateAfterCommitAsync();
        return isCommitted;
    }

    private async Task UpdateAfterCommitAsync()
    {
        try
        {
            await UpdateAsync(CancellationToken.None);
        }
        catch (Exception failed) when (failed is AwsException or IdentityException or IOException or UnauthorizedAccessException)
        {
            throw KmsErrors.Internal($"the change is stored, but this machine's copy can't be updated: {failed.Message}");
        }
    }

    private async Task SyncAsync(CancellationToken cancel)
    {
        await _lock.WaitAsync(cancel);
        using var releasedOnExit = new EnteredSemaphore(_lock);
        await UpdateAsync(cancel);
    }

    private async Task<Synced> UpdateAsync(CancellationToken cancel)
    {
        while (!IsSynced) // Each round takes one step, and the last step returns the copy.
        {
            cancel.ThrowIfCancellationRequested();
            var stored = store.State.Deployment;
            var home = servers.Home;
            if (await reconciler.TakeStepAsync(stored, home, cancel) is { } local)
            {
                return _synced = new Synced(stored, local, home);
            }
        }

        return _synced!;
    }

    // Runs a background step, and logs each new failure once. It does not rethrow, because API calls
    // run into the same failure and report it.
    private async Task RunStepAsync(Func<CancellationToken, Task> step, CancellationToken cancel)
    {
        try
        {
            await step(cancel);
            _failure = null;
        }
        catch (Exception failed) when (failed is AwsException or IdentityException or IOException or UnauthorizedAccessException)
        {
            if (Interlocked.Exchange(ref _failure, failed.Message) != failed.Message)
            {
                log.CopyNotUpdated(failed.Message);
            }
        }
    }
}
