using System.Net;

namespace Strongroom.Client.Connections;

/// <summary>
/// The HSMs of the cluster: those in the client's options and those in the cluster's list. One of them is home. It has this instance's
/// session objects and multi-part operations, and all connections go there until it fails. The PKCS#11 library uses the same rules
/// (native/pkcs11/hsms.h).
/// </summary>
internal sealed class KnownHsms
{
    private static readonly TimeSpan FirstAbsence = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxAbsence = TimeSpan.FromMinutes(1);

    private readonly TimeProvider _clock;
    private readonly long _start;
    private readonly string _zone;
    private readonly bool _isSpread;

    // Guards the list and its entries. Held only for short work on the list.
    private readonly Lock _lock = new();
    private readonly List<KnownHsm> _all;
    private KnownHsm? _home;
    private volatile int _moves;
    private volatile int _count;
    private bool _isSettled;

    /// <param name="configured">The HSMs in the client's options.</param>
    /// <param name="zone">HSMs in this zone are preferred. Empty: no preference.</param>
    /// <param name="isSpread">Whether the home is chosen at random. If false, the HSMs are tried in their order.</param>
    /// <param name="clock">Measures how long lost HSMs are avoided.</param>
    public KnownHsms(IEnumerable<IPEndPoint> configured, string zone, bool isSpread, TimeProvider clock)
    {
        _clock = clock;
        _start = clock.GetTimestamp();
        _zone = zone;
        _isSpread = isSpread;
        _all = [.. configured.Distinct().Select(at => new KnownHsm(at) { IsConfigured = true })];
        _count = _all.Count;
        _home = Choose([]);
    }

    /// <summary>Increased when another HSM becomes home. Connections that were opened before are then replaced.</summary>
    public int Moves => _moves;

    public int Count => _count;

    /// <summary>Replaces every connection before its next call, so that the new one presents the ticket.</summary>
    public void Renew() => Interlocked.Increment(ref _moves);

    /// <summary>Applies the cluster's list. If it does not contain the home, another HSM becomes home.</summary>
    public void List(IReadOnlyList<WireHsmPlace> places)
    {
        var usable = places.Where(place => place.Port is > 0 and <= IPEndPoint.MaxPort && IPAddress.TryParse(place.Address, out _)).ToList();
        if (usable.Count == 0)
        {
            return;
        }

        lock (_lock)
        {
            _all.ForEach(hsm => hsm.IsListed = false);
            usable.ForEach(Take);
            _all.RemoveAll(hsm => !hsm.IsConfigured && !hsm.IsListed);
            _count = _all.Count;

            // The options may contain only some HSMs of the cluster, or only HSMs of another zone. Then the first choice did not distribute
            // clients evenly, so choose again.
            var isUnfair = !_isSettled && (usable.Count > _all.Count(hsm => hsm.IsConfigured) || _home is not { } home || !IsNear(home));
            _isSettled = true;
            if (_home is not { IsListed: true } || !_all.Contains(_home) || isUnfair)
            {
                MoveTo(Choose([]));
            }
        }
    }

    /// <summary>Returns the HSM to connect to next: the home, or else the best one that was not tried. Null if all were tried.</summary>
    public KnownHsm? Next(IReadOnlyCollection<KnownHsm> tried)
    {
        lock (_lock)
        {
            return _home is { } home && !tried.Contains(home) ? home : Choose(tried);
        }
    }

    /// <summary>Whether the HSM is tried only if no other one answers.</summary>
    public bool IsLost(KnownHsm hsm)
    {
        lock (_lock)
        {
            return hsm.LostUntil > Now;
        }
    }

    /// <summary>Marks an HSM as lost. It is avoided for a while, longer each time. If it was home, another HSM becomes home.</summary>
    /// <returns>Whether it was home.</returns>
    public bool Lose(KnownHsm lost)
    {
        lock (_lock)
        {
            if (!IsLost(lost))
            {
                var absence = FirstAbsence * Math.Pow(2, Math.Min(lost.Losses, 6));
                lost.LostUntil = Now + (absence < MaxAbsence ? absence : MaxAbsence);
                lost.Losses++;
            }

            if (_home != lost)
            {
                return false;
            }

            MoveTo(Choose([]));
            return true;
        }
    }

    /// <summary>Allows an HSM to be chosen again at once, because it has answered.</summary>
    public void Forgive(KnownHsm found)
    {
        lock (_lock)
        {
            found.LostUntil = TimeSpan.Zero;
        }
    }

    /// <summary>Records that a connection to this HSM was opened.</summary>
    /// <returns>False if the HSM is not home, because the home was not tried and is not lost.</returns>
    public bool Reached(KnownHsm reached, string id, IReadOnlyCollection<KnownHsm> tried)
    {
        lock (_lock)
        {
            reached.Id = id;
            reached.LostUntil = TimeSpan.Zero;
            reached.Losses = 0;
            if (_home is not { } home || tried.Contains(home) || IsLost(home))
            {
                MoveTo(reached);
            }

            if (_home != reached)
            {
                return false;
            }

            foreach (var hsm in _all)
            {
                hsm.WasUsed |= hsm.IsUsed && hsm != reached;
                hsm.IsUsed = hsm == reached;
            }

            return true;
        }
    }

    /// <summary>Records that all sessions of this instance at the HSM were closed.</summary>
    public void Cleared(KnownHsm hsm)
    {
        lock (_lock)
        {
            hsm.WasUsed = false;
        }
    }

    private TimeSpan Now => _clock.GetElapsedTime(_start);

    private bool IsNear(KnownHsm hsm) => _zone.Length == 0 || hsm.Zone == _zone;

    private void MoveTo(KnownHsm? home)
    {
        if (_home != home)
        {
            _home = home;
            Interlocked.Increment(ref _moves);
        }
    }

    // Prefers HSMs that answer, then those in the cluster's list, then those in the preferred zone. If all are lost, returns the one that
    // may be tried again first.
    private KnownHsm? Choose(IReadOnlyCollection<KnownHsm> excluded)
    {
        var best = _all.Where(hsm => !excluded.Contains(hsm))
            .GroupBy(hsm => (IsLost(hsm) ? hsm.LostUntil : TimeSpan.Zero, !hsm.IsListed, !IsNear(hsm)))
            .MinBy(group => group.Key)
            ?.ToList();
        return best is null ? null
            : _isSpread ? best[RandomNumberGenerator.GetInt32(best.Count)]
            : best[0];
    }

    private void Take(WireHsmPlace place)
    {
        var at = new IPEndPoint(IPAddress.Parse(place.Address), (int)place.Port);

        // If an HSM was reached at an address in the options, keep this address while the HSM answers there. The address that the HSM
        // reports may not be reachable from here.
        var hsm = _all.Find(known => known.EndPoint.Equals(at)) ?? _all.Find(known => known.Id == place.Hsm && (!known.IsConfigured || known.Losses == 0));
        if (hsm is null)
        {
            _all.Add(hsm = new KnownHsm(at));
        }

        hsm.EndPoint = hsm.IsConfigured ? hsm.EndPoint : at;
        hsm.Id = place.Hsm;
        hsm.Zone = place.Zone;
        hsm.IsListed = true;
    }
}
