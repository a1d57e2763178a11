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

    /// <summary>Switches to the new addresses. A member that stays keeps its connection, and stays current if it was.</summary>
    public void ReplaceAddresses(FollowedAddresses changed)
    {
        lock (_lock)
        {
            var (oldMembers, currentIndex) = _order;
            MemberConnection? FindOld(string address) => Array.Find(oldMembers, member => member.Address == address);
            var newMembers = changed.Current.Select(address => FindOld(address) ?? new(address, location)).ToArray();
            var newIndex = Array.IndexOf(newMembers, oldMembers[currentIndex]);
            _order = new Order(newMembers, First: Math.Max(0, newIndex));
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
