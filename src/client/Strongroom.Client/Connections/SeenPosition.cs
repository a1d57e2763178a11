namespace Strongroom.Client.Connections;

/// <summary>
/// The newest position in the cluster's history that any reply has reported to this client. Every request contains it, so that no HSM
/// answers with an older state.
/// </summary>
internal sealed class SeenPosition
{
    private readonly Lock _lock = new();
    private (ulong Epoch, ulong Sequence) _newest;

    /// <summary>The epoch of <see cref="Newest"/>. Every call reads it, so it takes no lock.</summary>
    public ulong Epoch => Volatile.Read(ref _newest.Epoch);

    public (ulong Epoch, ulong Sequence) Newest
    {
        get
        {
            lock (_lock)
            {
                return _newest;
            }
        }
    }

    public void Advance(ulong epoch, ulong sequence)
    {
        lock (_lock)
        {
            if ((epoch, sequence).CompareTo(_newest) > 0)
            {
                _newest = (epoch, sequence);
            }
        }
    }
}
