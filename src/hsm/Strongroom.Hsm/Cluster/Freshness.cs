using Strongroom.Files;
using Strongroom.Hsm.Settings;
using Strongroom.Store;
using Strongroom.Store.Heads;

namespace Strongroom.Hsm.Cluster;

/// <summary>
/// Prevents this HSM from answering from outdated data. It may answer only if it has applied a reading of the store that began less than
/// <see cref="ClusterSettings.RevocationWithin"/> ago. The clock for this also counts time in which the process was stopped. So an HSM that was stopped or
/// disconnected notices this when it continues, and a revocation takes effect everywhere within that time. An idle HSM does not read the store. A busy one
/// reads it again after half of the time, so that no request has to wait. If the cluster has only one HSM, reading is not necessary.
/// </summary>
internal sealed class Freshness(SealedStore store, ClusterView state, BootClock clock)
{
    private static readonly TimeSpan CatchUpLimit = TimeSpan.FromMilliseconds(250);

    // The start of the newest reading that was applied, in ticks since boot.
    private long _readAt = clock.Now.Ticks;
    private int _isReading;

    /// <summary>Whether this HSM's view of the cluster is recent enough to answer.</summary>
    public bool IsFresh
    {
        get
        {
            if (state.Membership.IsAlone)
            {
                return true;
            }

            long age = clock.Now.Ticks - Volatile.Read(ref _readAt);
            long limit = state.Settings.RevocationWithin.Ticks;
            if (age > limit / 2 && age < limit && Interlocked.Exchange(ref _isReading, 1) == 0)
            {
                _ = ReadBesideAsync();
            }

            return age < limit;
        }
    }

    /// <summary>How much longer the present view may be used. A cluster's only HSM always has the newest view.</summary>
    public TimeSpan Remaining =>
        state.Settings.RevocationWithin - (state.Membership.IsAlone ? TimeSpan.Zero : clock.Now - new TimeSpan(Volatile.Read(ref _readAt)));

    /// <summary>Whether one of these token objects is unknown here, but another HSM may have created it.</summary>
    public bool MayMiss(ReadOnlySpan<ulong> handles)
    {
        if (state.Membership.IsAlone)
        {
            return false;
        }

        foreach (ulong number in handles)
        {
            var handle = new ObjectHandle(number);
            if (handle != ObjectHandle.None && !handle.IsSession && !state.Objects.TryGet(handle, out _))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Applies all commits that any HSM made before this call.</summary>
    /// <returns>Whether this HSM may answer a client that has seen this position.</returns>
    public async ValueTask<bool> CatchUpAsync(Position seen, CancellationToken cancel)
    {
        if (!state.Membership.IsAlone || store.Position < new HeadPosition(seen.Epoch, seen.Sequence))
        {
            try
            {
                await ReadAsync().WaitAsync(CatchUpLimit, cancel);
            }
            catch (TimeoutException)
            {
                return false;
            }
            catch (StoreException away) when (!away.Fatal)
            {
                return false;
            }
        }

        return store.Position >= new HeadPosition(seen.Epoch, seen.Sequence);
    }

    private async Task ReadAsync()
    {
        long began = clock.Now.Ticks;
        await store.LookAsync();
        for (long known = Volatile.Read(ref _readAt); known < began; )
        {
            long found = Interlocked.CompareExchange(ref _readAt, began, known);
            if (found == known)
            {
                return;
            }

            known = found;
        }
    }

    // Failures are ignored here. When the time is over, each request reads the store itself and gets the error.
    private async Task ReadBesideAsync()
    {
        try
        {
            await ReadAsync();
        }
        catch (StoreException) { }
        finally
        {
            Volatile.Write(ref _isReading, 0);
        }
    }
}
