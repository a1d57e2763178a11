using Strongroom.Files;

namespace Strongroom.Store.Etcd;

/// <summary>The members of etcd in the order in which they are asked, and the member that is asked first.</summary>
internal sealed class MemberRing(EtcdLocation location, FollowedAddresses addresses) : IDisposable
{
    private readonly Lock _lock = new();

    // Replaced under _lock. Any thread may read it. If a thread still uses a member that was just removed, one of its calls fails.
    private volatile Order _order = new([.. addresses.Current.Select(address => new MemberConnection(address, location))], 0);

    /// <summary>The addresses of the members. Only <see cref="MemberList"/> changes them.</summary>
    public FollowedAddresses Addresses { get; private set; } = addresses;

    public int Count => _order.Members.Length;

    /// <summary>The member to ask first.</summary>
    public MemberConnection Current => _order.FirstMember;

    public IReadOnlyList<MemberConnection> All => _order.Members;

    /// <summary>Makes the next member the first one, unless another thread has already done so.</summary>
    public void SwitchAwayFrom(MemberConnection member)
    {
        lock (_lock)
        {
            var (members, first) = _order;
            if (members[first] == member)
            {
                _order = new(members, (first + 1) % members.Length);
            }
        }
    }

    public void SwitchTo(MemberConnection member)
    {
        lock (_lock)
        {
            _order = _order with { First = Math.Max(0, Array.IndexOf(_order.Members, member)) }; // 0 if it has left
        }
    }

    /// <summary>Switches to the new addresses. Keeps the connections, and the current member, that remain.</summary>
    public void ReplaceAddresses(FollowedAddresses changed)
    {
        lock (_lock)
        {
            var (members, first) = _order;
            MemberConnection? FindOld(string address) => Array.Find(members, member => member.Address == address);
            var newMembers = changed.Current.Select(address => FindOld(address) ?? new(address, location)).ToArray();
            _order = new(newMembers, Math.Max(0, Array.IndexOf(newMembers, members[first])));
            Addresses = changed;
        }
    }

    public void Dispose()
    {
        foreach (var member in _order.Members)
        {
            member.Dispose();
        }
    }

    private sealed record Order(MemberConnection[] Members, int First)
    {
        public MemberConnection FirstMember => Members[First];
    }
}
