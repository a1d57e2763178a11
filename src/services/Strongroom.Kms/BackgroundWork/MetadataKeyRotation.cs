using Microsoft.Extensions.Logging;
using Strongroom.Files;
using Strongroom.Kms.HsmCalls;
using Strongroom.Kms.Maintenance;
using Strongroom.Wire;

namespace Strongroom.Kms.BackgroundWork;

/// <summary>
/// Replaces this server's identity and re-encrypts the records when the HSMs say so. The HSMs and the records have the whole state of a
/// rotation. So every round continues an interrupted one, and several servers can re-encrypt the same records.
/// </summary>
internal sealed class MetadataKeyRotation(KmsSetup setup, KeyFleet fleet, MetadataKeys keys, RecordStore records, ILogger log) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _outdated = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Allows one round at a time, and guards the writing of the fields below.
    private readonly SemaphoreSlim _round = new(1);
    private ulong _finishedEpoch = 1;
    private string? _failure;
    private volatile RotationProgress _progress = new();

    public RotationProgress Progress => _progress;

    /// <summary>Completes if the records are still under a key that other servers have replaced. They must not be served.</summary>
    public Task Outdated => _outdated.Task;

    /// <summary>The oldest epoch whose key the records may need. The first metadata key does not depend on a domain key.</summary>
    public ulong OldestNeeded => keys.Keys.CurrentEpoch == 1 ? ulong.MaxValue : Volatile.Read(ref _finishedEpoch);

    public Task RunAsync(CancellationToken stop) => Background.RepeatAsync(records.IsShared ? Interval : 2 * Interval, TimeProvider.System, DoDueAsync, stop);

    /// <summary>Does everything that is due now. Failures are logged.</summary>
    public async Task DoDueAsync(CancellationToken cancel)
    {
        await _round.WaitAsync(cancel);
        using var releasedOnExit = new EnteredSemaphore(_round);
        try
        {
            var instructions = await FollowKeyAsync(cancel);
            if (setup.Identity is { } identity && await ReplaceIdentityAsync(identity, instructions, cancel))
            {
                await FollowKeyAsync(cancel);
            }

            _failure = null;
        }
        catch (Exception failed) when (!cancel.IsCancellationRequested)
        {
            if (failed.Message != _failure) // Logs a repeated failure only once.
            {
                _failure = failed.Message;
                log.RotationWaits(_failure);
            }
        }
        catch (Exception) when (cancel.IsCancellationRequested)
        {
            // The next process continues.
        }
    }

    public void Dispose() => _round.Dispose();

    // Enrols a new instance key if one is due, then switches to the enrolled key and confirms it. True if it switched.
    private async Task<bool> ReplaceIdentityAsync(IServerIdentity identity, FollowKmsRotationReply instructions, CancellationToken cancel)
    {
        var nextKey = instructions.NextKey;
        if (instructions.IsDue)
        {
            await identity.RotateAsync(EnrolAsync, cancel); // EnrolAsync sets nextKey.
        }

        if (nextKey.IsEmpty || await identity.AdoptAsync(nextKey, cancel) is not { } instanceKey)
        {
            return false;
        }

        await fleet.SwitchAsync(setup.Hsms with { InstanceKey = instanceKey }, cancel);
        await SendKeyToHsmsAsync(nextKey); // Sending the key again, under the new identity, confirms it.
        return true;

        Task EnrolAsync(byte[] key)
        {
            nextKey = key;
            return SendKeyToHsmsAsync(key);
        }

        Task SendKeyToHsmsAsync(ReadOnlyMemory<byte> key) => fleet.AskAsync<ReplaceKmsIdentityRequest, ReplaceKmsIdentityReply>(new(key), cancel);
    }

    // Asks the HSMs which metadata key is current, and re-encrypts the records under it. Returns the HSMs' reply.
    private async Task<FollowKmsRotationReply> FollowKeyAsync(CancellationToken cancel)
    {
        var instructions = await fleet.FollowRotationAsync(records.Epoch, cancel);
        if (records.Epoch < instructions.Reached)
        {
            await records.ReadNewestAsync();
        }

        // If the records still have an old epoch, a withdrawn server may have written them.
        // They must not be re-encrypted, because that would make them valid.
        if (records.Epoch < instructions.Reached)
        {
            _outdated.TrySetResult();
            throw KmsErrors.Unavailable("the records are encrypted under a metadata key that was replaced");
        }

        await keys.FetchAsync(instructions.Epoch, cancel);
        var epoch = keys.Keys.CurrentEpoch;
        while (_finishedEpoch < epoch)
        {
            var recordsLeft = await records.ResealAsync(cancel);
            await fleet.FollowRotationAsync(records.Epoch, cancel);
            _progress = new(epoch, recordsLeft);
            if (recordsLeft == 0)
            {
                Volatile.Write(ref _finishedEpoch, epoch);
                log.Rotated(epoch);
            }
        }

        keys.Keys.DropBefore(Math.Min(instructions.Oldest, _finishedEpoch));
        return instructions;
    }
}
