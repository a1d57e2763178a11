using Microsoft.Extensions.Logging;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Files;
using Strongroom.Kms.Trail;
using Strongroom.Kms.Upgrades;

namespace Strongroom.Kms.Machines;

/// <summary>
/// Keeps this machine's copy of the deployment's records equal to the KMS's store, and commits changes. The store decides. The copy gives it something only
/// in three cases: the machine's first import, changes that were queued, and a store that went back.
/// </summary>
#pragma warning disable CA1001 // Disposing the semaphore would leave its waiters waiting forever, and it holds no handle.
internal sealed class RecordSync(
    RecordStore store,
    DeploymentRecords records,
    RightsApproval rights,
    Withdrawals withdrawals,
    IMachine? machine,
    TimeProvider time,
    ILogger log
)
#pragma warning restore CA1001
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MachinesEvery = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PrepareEvery = TimeSpan.FromSeconds(2);

    // A server with shared records needs an HSM to write them. Without this limit, one waiting write would hold up all calls.
    private static readonly TimeSpan MaxWrite = TimeSpan.FromSeconds(10);

    private readonly DeploymentWriter _writer = new(store);
    private readonly EarlierServers _earlier = new(store, records, machine);

    // Allows one update or commit at a time, and guards the writing of _synced.
    private readonly SemaphoreSlim _turn = new(1);
    private volatile Synced? _synced;
    private volatile RecordHome _home = store.IsShared ? RecordHome.SharedKms : RecordHome.OwnKms;
    private volatile string[] _servers = [];
    private string? _failure;

    private sealed record Synced(StoredDeployment Stored, LocalRecords Local, RecordHome Home);

    /// <summary>Says why the import waits; null if it does not.</summary>
    public string? Advice =>
        store.State.Deployment.Head is null && _earlier.WaitsFor is { } cause ? $"the import of users, tokens and secrets waits for {cause}" : null;

    /// <summary>Names the enrolled servers that were ready for the import, but have not done their part. Null if there are none.</summary>
    public string? Trouble =>
        _servers.Where(name => store.State.Deployment.Records.Find(Receipt.AwaitedImports, name) is not null).ToArray() is [_, ..] late
            ? $"the tokens and secrets of {string.Join(", ", late)} are not imported yet, so no other machine or backup has them. Start each of these servers, or withdraw a lost one with `strongroom kms withdraw`"
            : null;

    private bool IsSynced =>
        _synced is { } last && ReferenceEquals(last.Stored, store.State.Deployment) && last.Home == _home && ReferenceEquals(last.Local, ReadCopy());

    public bool HasServerBefore(Version release) =>
        ServerVersion.AnyIsBefore(release, store.State.Deployment.Records, _servers.Where(server => server != machine?.Server));

    /// <summary>The first update, before the KMS answers a call.</summary>
    public async Task StartAsync(CancellationToken cancel)
    {
        store.RequireUpgradedServers = () => ServerVersion.RequireUpgraded(store.State.Deployment.Records, _servers.Where(server => server != machine?.Server));
        store.NeedsShortStatements = () => HasServerBefore(new(0, 10, 0));
        await LookAtMachinesAsync(cancel);
        await PrepareImportAsync(cancel);
        await RunStepAsync(SyncAsync, cancel);
    }

    /// <summary>The background work, for <see cref="Aws.Serving.WatchedLoops"/>.</summary>
    public (string Name, Func<CancellationToken, Task> Run)[] Loops =>
        [
            ("updating this machine's copy of the users", stop =>
                Background.RepeatAsync(store.IsShared ? Interval : 2 * Interval, TimeProvider.System, cancel => RunStepAsync(SyncAsync, cancel), stop)
            ),
            ("looking for other machines", stop => Background.RepeatAfterPauseAsync(MachinesEvery, TimeProvider.System, LookAtMachinesAsync, stop)),
            ("following the setting approve-rights", stop =>
                Background.RepeatAsync(PrepareEvery, TimeProvider.System, cancel => RunStepAsync(FollowRightsAsync, cancel), stop)
            ),
            ("preparing the import", PrepareUntilImportedAsync),
        ];

    /// <summary>Null if the KMS runs without the other servers.</summary>
    public OwnEvents? Events { get; init; }

    /// <summary>Ensures that the copy has every change that is older than a second.</summary>
    public async ValueTask FollowAsync(CancellationToken cancel)
    {
        await store.FollowAsync();
        if (!IsSynced)
        {
            await SyncAsync(cancel);
        }
    }

    /// <inheritdoc cref="IRecordKeeper.CommitAsync"/>
    /// <returns>False if the writes were computed from outdated records.</returns>
    public async Task<bool> CommitAsync(long version, RecordWrite[] writes, CancellationToken cancel)
    {
        await store.LookAsync();
        await _turn.WaitAsync(cancel);
        try
        {
            var (stored, local, _) = await UpdateAsync(cancel);
            if (writes is [] || local.Version != version)
            {
                return writes is [];
            }

            var before = stored.Head is null ? local.WithQueue() : stored.Records;
            ServerVersion.RequireReadable(before, writes, _servers.Where(server => server != machine?.Server));
            var act = RightsGain.Describe(before, writes);
            var isCommitted = await WriteApprovedAsync(
                act,
                () =>
                    WithLimitAsync(
                        limit =>
                            stored.Head is null
                                ? _earlier.SendAsync(stored, local, writes, limit)
                                : _writer.WriteAsync(stored, writes, DeploymentStage.Complete, 0, limit),
                        cancel
                    ),
                cancel
            );

            await UpdateAfterCommitAsync();
            return isCommitted;
        }
        finally
        {
            _turn.Release();
        }
    }

    private static async Task<bool> WithLimitAsync(Func<CancellationToken, Task<bool>> write, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(MaxWrite);
        try
        {
            return await write(limit.Token);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw KmsErrors.Unavailable("no HSM or no store answers");
        }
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
        await _turn.WaitAsync(cancel);
        try
        {
            await UpdateAsync(cancel);
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task<Synced> UpdateAsync(CancellationToken cancel)
    {
        while (!IsSynced)
        {
            cancel.ThrowIfCancellationRequested();
            var stored = store.State.Deployment;
            var home = _home;
            if (await TakeStepAsync(stored, home, cancel) is { } local)
            {
                return _synced = new Synced(stored, local, home);
            }
        }

        return _synced!;
    }

    // Returns the copy if it is up to date. Each other step changes the store or the copy, and can be repeated after a crash.
    private async Task<LocalRecords?> TakeStepAsync(StoredDeployment stored, RecordHome home, CancellationToken cancel)
    {
        var local = ReadCopy() ?? Replace(stored);
        if (stored.Head is null && local.Revision == 0 && _earlier.WaitsFor is not null)
        {
            return _earlier.Receive(stored.Identities, home);
        }

        if (local.Home == RecordHome.File)
        {
            // From now on, commands no longer change the records that are about to be imported.
            records.Update(now => now with { Home = home });
            return null;
        }

        var isImported = stored.Records.Find(Receipt.Imports, records.Machine) is not null;
        var isAhead = local.Revision > (stored.Head?.Revision ?? 0) && IsSameDeployment(stored.Records, local.Committed);
        switch (stored.Head?.Stage)
        {
            case null or DeploymentStage.WentBack or DeploymentStage.Recovered when isAhead:
            case DeploymentStage.Complete when isAhead && isImported && !store.IsShared:
                var newer = stored.Records.WritesTo(machine?.KeepSecrets(local.Committed, stored.Records) ?? local.Committed);
                if (await _writer.WriteAsync(stored, newer, DeploymentStage.WentBack, local.Revision, cancel))
                {
                    log.BroughtForward(newer.Length);
                }

                return null;
            case null or DeploymentStage.Importing or DeploymentStage.WentBack:
                var shared = stored.Identities is null ? [] : stored.Records.WritesTo(EarlierServers.RecordsOf(stored.Identities));
                await _writer.WriteAsync(stored, shared, stored.Head?.Stage ?? DeploymentStage.Importing, 0, cancel);
                return null;
        }

        if (!isImported)
        {
            await ImportAsync(stored, local, cancel);
            return null;
        }

        if (IsSameDeployment(local.Committed, stored.Records) && machine?.KeepSecrets(stored.Records, local.Committed) is { } kept && kept != stored.Records)
        {
            var lost = stored.Records.WritesTo(kept);
            if (await WithLimitAsync(limit => _writer.WriteAsync(stored, lost, DeploymentStage.Complete, 0, limit), cancel))
            {
                log.BroughtForward(lost.Length);
            }

            return null;
        }

        if (withdrawals.Repeat(stored.Records) is [_, ..] deletions)
        {
            if (await WithLimitAsync(limit => _writer.WriteAsync(stored, deletions, DeploymentStage.Complete, 0, limit), cancel))
            {
                log.BroughtForward(deletions.Length);
            }

            return null;
        }

        if (Array.Find(local.Queue, change => stored.Records.Find(Receipt.QueuedChanges, change.Id) is null) is { } queued)
        {
            await WithLimitAsync(limit => ApplyAsync(stored, queued, limit), cancel);
            return null;
        }

        withdrawals.Note(local.Committed, stored.Records);
        var copied = records.Update(now => now.Version == local.Version ? CopyOf(stored, now, home) : now);
        return copied.Queue is [] && copied.Revision == stored.Head!.Revision && copied.Committed.WritesTo(stored.Records) is [] ? copied : null;
    }

    // The machine may have belonged to another KMS before. Records of the same deployment have an import in common.
    private static bool IsSameDeployment(RecordSet first, RecordSet second) =>
        !first.All(Receipt.Imports).Any() || first.All(Receipt.Imports).Any(receipt => second.Find(Receipt.Imports, receipt.Id) == receipt);

    // Returns equal content if nothing has changed, so that a start needs no room on the disk.
    private static LocalRecords CopyOf(StoredDeployment stored, LocalRecords local, RecordHome home) =>
        local with
        {
            Committed = local.Revision == stored.Head!.Revision && local.Committed.WritesTo(stored.Records) is [] ? local.Committed : stored.Records,
            Revision = stored.Head.Revision,
            Home = home,
            IsWithdrawn = false,
            Queue = local.Queue is [] ? local.Queue : [],
        };

    private async Task ImportAsync(StoredDeployment stored, LocalRecords local, CancellationToken cancel)
    {
        var id = records.Machine;
        var now = time.GetUtcNow();
        var joined = RecordImport.Join(stored.Records, local, id, machine?.IsUnused(local.WithQueue()) == true, now);
        var writes = stored.Records.WritesTo(joined.Without(Receipt.AwaitedImports, awaited => awaited.Id == machine?.Server));
        if (RightsGain.NeedsApproval(stored.Records) && RightsGain.Describe(stored.Records, writes) is { } act)
        {
            await rights.RequireAsync(act, cancel);
        }

        if (await _writer.WriteAsync(stored, [.. writes, Receipt.Write(Receipt.Imports, id, now)], DeploymentStage.Complete, 0, cancel))
        {
            log.Imported(id, writes.Length);
        }
    }

    private async Task<bool> ApplyAsync(StoredDeployment stored, QueuedChange change, CancellationToken cancel)
    {
        var fits = change.Fits(stored.Records) && !await LacksApprovalAsync(stored, change, cancel);
        var paths = string.Join(", ", change.Writes.Select(write => write.Path));
        var receipt = Receipt.Write(Receipt.QueuedChanges, change.Id, time.GetUtcNow());
        var act = fits ? RightsGain.Describe(stored.Records, change.Writes) : null;
        if (!await LoggedAsync(act, () => _writer.WriteAsync(stored, [.. fits ? change.Writes : [], receipt], DeploymentStage.Complete, 0, cancel)))
        {
            return false;
        }

        (fits ? log.QueuedChangeApplied : (Action<string>)log.QueuedChangeRefused)(paths);
        return true;
    }

    // The approval is kept if the trail refuses the change, or if the commit conflicts with another change.
    private async Task<bool> WriteApprovedAsync(string? act, Func<Task<bool>> write, CancellationToken cancel)
    {
        var approval = act is null ? null : await rights.RequireAsync(act, cancel);
        var mayBeStored = false;
        try
        {
            return await LoggedAsync(act, async () =>
            {
                mayBeStored = true;
                mayBeStored = await write();
                return mayBeStored;
            });
        }
        finally
        {
            rights.GiveBack(mayBeStored ? null : approval);
        }
    }

    private Task<bool> LoggedAsync(string? act, Func<Task<bool>> write) => act is null || Events is null ? write() : Events.GiveRightsAsync(act, write);

    // The command may not have known yet that the setting is on.
    private async Task<bool> LacksApprovalAsync(StoredDeployment stored, QueuedChange change, CancellationToken cancel) =>
        RightsGain.Describe(stored.Records, change.Writes) is not null && (await rights.IsRequiredAsync(cancel) ?? RightsGain.NeedsApproval(stored.Records));

    private async Task FollowRightsAsync(CancellationToken cancel)
    {
        if (
            store.State.Deployment is { Head.Stage: DeploymentStage.Complete } stored
            && await rights.IsRequiredAsync(cancel) is { } isRequired
            && RightsApproval.Follow(stored.Records, isRequired) is [_, ..] writes
        )
        {
            await WithLimitAsync(limit => _writer.WriteAsync(stored, writes, DeploymentStage.Complete, 0, limit), cancel);
        }
    }

    // Returns null if the copy can't be read.
    private LocalRecords? ReadCopy()
    {
        try
        {
            return records.Local;
        }
        catch (IdentityException)
        {
            return null;
        }
    }

    // Before the import, the damaged file is the only copy. So it stays, and its error is reported.
    private LocalRecords Replace(StoredDeployment stored)
    {
        if (stored.Records.Find(Receipt.Imports, records.Machine) is not null)
        {
            records.SetAsideIfDamaged();
        }

        return records.Update(local => local);
    }

    private async Task LookAtMachinesAsync(CancellationToken cancel)
    {
        if (machine is null || !store.IsShared)
        {
            return;
        }

        // Without a list, the copy's last state applies.
        var servers = await machine.ListServersAsync(cancel);
        _servers = servers ?? _servers;
        var isAlone = !machine.HasOtherMachines && (servers is null ? ReadCopy()?.Home == RecordHome.OwnKms : servers.Length <= 1);
        _home = isAlone ? RecordHome.OwnKms : RecordHome.SharedKms;
    }

    // The import writes the head. Only a store that is opened again can lack it afterwards, and that store gets new loops.
    private async Task PrepareUntilImportedAsync(CancellationToken stop)
    {
        while (store.State.Deployment.Head is null)
        {
            await Background.PauseAsync(PrepareEvery, TimeProvider.System, stop);
            await PrepareImportAsync(stop);
        }
    }

    private Task PrepareImportAsync(CancellationToken stop) =>
        RunStepAsync(
            async cancel =>
            {
                if (store.State.Deployment.Head is null)
                {
                    await _earlier.PrepareAsync(cancel);
                    _synced = null;
                    await SendUnsharedAsync(cancel);
                }
            },
            stop
        );

    // Release 0.1 has acknowledged changes before the other servers had them.
    private async Task SendUnsharedAsync(CancellationToken cancel)
    {
        await _turn.WaitAsync(cancel);
        try
        {
            if (await UpdateAsync(cancel) is ({ Head: null } stored, var local, _))
            {
                await WithLimitAsync(limit => _earlier.SendAsync(stored, local, [], limit), cancel);
            }
        }
        finally
        {
            _turn.Release();
        }
    }

    // Calls get the same failure, so it is only logged here, once.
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
