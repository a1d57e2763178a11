using System.Net;

namespace Strongroom.Client.Connections;

/// <summary>
/// The HSMs of the cluster: those in the client's options and those in the cluster's list. One of them is home. It gets all calls that can't
/// be spread. The PKCS#11 library ranks HSMs by the same rules.
/// </summary>
internal sealed class KnownHsms
{
    private static readonly TimeSpan FirstAvoidance = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxAvoidance = TimeSpan.FromSeconds(30);

    private readonly TimeProvider _clock;
    private readonly long _start;
    private readonly string _zone;
    private readonly bool _isSpread;

    // Guards all writes to the list, its entries and the home. Calls read them without the lock, so the array is replaced, never changed.
    private readonly Lock _lock = new();
    private volatile KnownHsm[] _all;
    private volatile KnownHsm? _home;
    private volatile int _moves;

    /// <param name="zone">HSMs in this zone are preferred. Empty: no preference.</param>
    /// <param name="isSpread">Whether the ranks are random. If false, the HSMs are tried in their order.</param>
    /// <param name="clock">Measures how long lost HSMs are avoided.</param>
    public KnownHsms(IEnumerable<IPEndPoint> configured, string zone, bool isSpread, TimeProvider clock)
    {
        _clock = clock;
        _start = clock.GetTimestamp();
        _zone = zone;
        _isSpread = isSpread;
        _all = [.. configured.Distinct().Select(at => new KnownHsm(at) { IsConfigured = true, Rank = NewRank() })];
    }

    public ReadOnlySpan<KnownHsm> All => _all;

    /// <summary>Null until an HSM was reached. A lost home stays home until another HSM is reached.</summary>
    public KnownHsm? Home => _home;

    /// <summary>Increased when another HSM becomes home.</summary>
    public int Moves => _moves;

    /// <summary>Applies the cluster's list. HSMs that it no longer contains get no further calls.</summary>
    public void ApplyList(IReadOnlyList<WireHsmPlace> places)
    {
        var usable = places.Where(place => place.Port is > 0 and <= IPEndPoint.MaxPort && IPAddress.TryParse(place.Address, out _)).ToList();
        if (usable.Count == 0)
        {
            return;
        }

        lock (_lock)
        {
            var listed = usable.ConvertAll(AddOrUpdate);
            foreach (var unlisted in _all.Except(listed))
            {
                unlisted.IsListed = false;
                unlisted.Connections.Retire();
            }

            _all = [.. _all.Where(hsm => hsm.IsConfigured || hsm.IsListed)];
            if (_home is { IsListed: false } home)
            {
                MarkLost(home);
            }
        }
    }

    /// <summary>Returns the HSM to connect to next: the home unless it is lost, or else the best one. Null if all were tried.</summary>
    public KnownHsm? PickNext(IReadOnlyCollection<KnownHsm> tried)
    {
        lock (_lock)
        {
            if (_home is { IsDown: false } home && !tried.Contains(home))
            {
                return home;
            }

            // False sorts first. So this prefers HSMs that are not avoided, then those that are up.
            TimeSpan AvoidedSince(KnownHsm hsm) => IsAvoided(hsm) ? hsm.LostAt : TimeSpan.Zero;
            return _all.Except(tried).MinBy(hsm => (IsAvoided(hsm), hsm.IsDown, AvoidedSince(hsm), SortKeyOf(hsm)));
        }
    }

    /// <summary>Returns the best HSM that is not being avoided, if it is better than the home.</summary>
    public KnownHsm? FindBetterThanHome()
    {
        lock (_lock)
        {
            var best = _all.Where(hsm => !IsAvoided(hsm)).MinBy(SortKeyOf);
            var isBetter = _home is { } home && best is not null && SortKeyOf(best).CompareTo(SortKeyOf(home)) < 0;
            return isBetter ? best : null;
        }
    }

    /// <summary>Whether the HSM is tried only if no other one answers.</summary>
    public bool IsAvoided(KnownHsm hsm) => hsm.IsDown && hsm.LostUntil > Now;

    public bool IsInPreferredZone(KnownHsm hsm) => _zone.Length == 0 || hsm.Zone == _zone;

    /// <summary>Sends no further calls to an HSM, and avoids it for a while, longer each time.</summary>
    public void MarkLost(KnownHsm lost)
    {
        lock (_lock)
        {
            if (!IsAvoided(lost))
            {
                // Only time resets the count of losses, because an HSM can accept connections and still fail each call.
                var isLastLossLongAgo = Now - lost.LostAt > 2 * MaxAvoidance;
                lost.Losses = isLastLossLongAgo ? 1 : lost.Losses + 1;
                const int MaxDoublings = 5;
                var avoidFor = FirstAvoidance * Math.Pow(2, Math.Min(lost.Losses - 1, MaxDoublings));
                lost.LostAt = Now;
                lost.LostUntil = Now + (avoidFor < MaxAvoidance ? avoidFor : MaxAvoidance);
                lost.IsDown = true;
            }

            lost.Connections.Retire();
        }
    }

    /// <summary>Like <see cref="MarkLost"/>, but spares the home, because its session objects would be lost.</summary>
    public void MarkLostUnlessHome(KnownHsm lost)
    {
        lock (_lock)
        {
            if (lost != _home)
            {
                MarkLost(lost);
            }
        }
    }

    public void MarkReached(KnownHsm reached, string id)
    {
        lock (_lock)
        {
            reached.Id = id;
            reached.IsDown = false;
        }
    }

    /// <summary>Makes an HSM home. The connections to the former home close when their calls have ended.</summary>
    public void MoveHomeTo(KnownHsm home)
    {
        lock (_lock)
        {
            var former = _home;
            _home = home;
            if (former is not null && former != home)
            {
                Interlocked.Increment(ref _moves);
                former.Connections.Retire();
            }
        }
    }

    private TimeSpan Now => _clock.GetElapsedTime(_start);

    private int NewRank() => _isSpread ? RandomNumberGenerator.GetInt32(int.MaxValue) : 0;

    private (bool IsUnlisted, bool IsFar, int Rank) SortKeyOf(KnownHsm hsm) => (!hsm.IsListed, !IsInPreferredZone(hsm), hsm.Rank);

    private KnownHsm AddOrUpdate(WireHsmPlace place)
    {
        var address = new IPEndPoint(IPAddress.Parse(place.Address), (int)place.Port);

        var hsm = FindKnown(place.Hsm, address);
        if (hsm is null)
        {
            hsm = new KnownHsm(address) { Rank = Array.Find(_all, known => known.Id == place.Hsm)?.Rank ?? NewRank() };
            _all = [.. _all, hsm];
        }

        // A configured address is kept, because the reported one may not be reachable from here.
        hsm.Location = hsm.IsConfigured ? hsm.Location : new HsmLocation(address);
        hsm.Id = place.Hsm;
        hsm.Zone = place.Zone;
        hsm.IsListed = true;
        return hsm;
    }

    // Prefers the working home with this id, then an HSM with this address, then one with this id.
    private KnownHsm? FindKnown(string id, IPEndPoint address)
    {
        if (_home is { IsDown: false } home && home.Id == id && _all.Contains(home))
        {
            return home;
        }

        static bool HasDeadFixedAddress(KnownHsm known) => known.IsConfigured && known.IsDown;
        return Array.Find(_all, known => address.Equals(known.Location.Last)) ?? Array.Find(_all, known => known.Id == id && !HasDeadFixedAddress(known));
    }
}
