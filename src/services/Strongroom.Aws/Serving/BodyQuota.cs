namespace Strongroom.Aws.Serving;

/// <summary>
/// Limits the memory for incomplete request bodies. When the limit is exceeded, the body that began first is refused. So clients that send
/// only a part of a body can't prevent others from being served.
/// </summary>
/// <param name="limit">In bytes.</param>
internal sealed class BodyQuota(long limit)
{
    // Guards the list, the sum and the size of each place.
    private readonly Lock _lock = new();

    // In the order in which the bodies began.
    private readonly LinkedList<Place> _places = [];
    private long _taken;

    /// <param name="aborted">When this token is cancelled, <see cref="Place.Refused"/> is cancelled too.</param>
    public Place Register(CancellationToken aborted)
    {
        var place = new Place(this, aborted);
        lock (_lock)
        {
            _places.AddLast(place);
        }

        return place;
    }

    // Sets a body's size, then refuses the oldest bodies until the total is within the limit again.
    private void SetSize(Place place, long bytes)
    {
        List<Place>? refused = null;
        lock (_lock)
        {
            // A body that was refused meanwhile is no longer counted.
            if (!_places.Contains(place))
            {
                return;
            }

            _taken += bytes - place.Bytes;
            place.Bytes = bytes;
            while (_taken > limit && _places.First is { Value: var oldest })
            {
                Remove(oldest);
                (refused ??= []).Add(oldest);
            }
        }

        // Called outside the lock, because cancelling may run continuations on this thread.
        refused?.ForEach(body => body.Refuse());
    }

    // The caller holds _lock.
    private void Remove(Place place)
    {
        if (_places.Remove(place))
        {
            _taken -= place.Bytes;
        }
    }

    /// <summary>The memory of one incomplete body. It is released on disposal.</summary>
    internal sealed class Place(BodyQuota quota, CancellationToken aborted) : IDisposable
    {
        private readonly CancellationTokenSource _refused = CancellationTokenSource.CreateLinkedTokenSource(aborted);

        public CancellationToken Refused => _refused.Token;

        public long Bytes { get; set; }

        public void SetSize(long bytes) => quota.SetSize(this, bytes);

        public void Refuse()
        {
            try
            {
                _refused.Cancel();
            }
            catch (ObjectDisposedException)
            {
                // The body has just been completed.
            }
        }

        public void Dispose()
        {
            lock (quota._lock)
            {
                quota.Remove(this);
            }

            _refused.Dispose();
        }
    }
}
