using Strongroom.Files;
using Strongroom.Store;
using Strongroom.Store.Heads;

namespace Strongroom.Hsm.Cluster;

/// <summary>Applies <see cref="Freshness"/> with the cluster's setting revocation-within. A cluster's only HSM always has the newest view.</summary>
internal sealed class CurrentView(SealedStore store, ClusterView state, BootClock clock)
{
    private readonly Freshness _freshness = new(store, clock);

    /// <summary>Whether this HSM's view of the cluster is recent enough to answer.</summary>
    public bool IsFresh => state.Membership.IsAlone || _freshness.IsWithin(state.Settings.RevocationWithin);

    /// <summary>How much longer the present view may be used.</summary>
    public TimeSpan Remaining => state.Settings.RevocationWithin - (state.Membership.IsAlone ? TimeSpan.Zero : _freshness.Age);

    /// <summary>Whether one of these token objects is unknown here, but another HSM may have created it.</summary>
    public bool MayLackObjects(ReadOnlySpan<ulong> handles)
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

    /// <inheritdoc cref="Freshness.ReadAsync"/>
    public Task ReadAsync() => _freshness.ReadAsync();

    /// <summary>Applies all commits that any HSM made before this call.</summary>
    /// <returns>Whether this HSM may answer a client that has seen this position.</returns>
    public async ValueTask<bool> CatchUpAsync(Position seen, CancellationToken cancel)
    {
        var wanted = new HeadPosition(seen.Epoch, seen.Sequence);
        if (state.Membership.IsAlone && store.Position >= wanted)
        {
            return true;
        }

        try
        {
            // Don't wait for an unreachable store, because the client can try another HSM.
            return await _freshness.TryReadAsync(state.Settings.RevocationWithin, patience: TimeSpan.Zero, cancel) && store.Position >= wanted;
        }
        catch (StoreException unreachable) when (!unreachable.Fatal)
        {
            return false;
        }
    }
}
