using Strongroom.Files;

namespace Strongroom.Store.Etcd;

/// <summary>The members of etcd in the order in which they are asked, and the member that is asked first.</summary>
internal sealed class MemberRing(EtcdLocation location, FollowedAddresses addresses) : IDisposable
{
    private readonly Lock _lock = new();

    // Replaced under _lock. Any thread may read it. If a thread still uses a member that was just removed, one of its calls fails.
    private volatile Turn _turn = new([.. addresses.Current.Select(address => new MemberConnection(address, location))], 0);

    /// <summary>The addresses of the members. Only <see cref="MemberList"/> changes them.</summary>
    public FollowedAddresses Addresses { get; private set; } = addresses;

    public int Count => _turn.Members.Length;

    /// <summary>The member to ask first.</summary>
    public MemberConnection First => _turn.FirstMember;

    public IReadOnlyList<MemberConnection> All => _turn.Members;

    /// <summary>Makes the next member the first one, unless another thread has already done so.</summary>
    public void Leave(MemberConnection member)
    {
        lock (_lock)
        {
            var (members, first) = _turn;
            if (members[first] == member)
            {
                _turn = new(members, (first + 1) % members.Length);
            }
        }
    }

    /// <summary>Makes a member the first one.</summary>
    public void Choose(MemberConnection member)
    {
        lock (_lock)
        {
            _turn = _turn with { First = Math.Max(0, Array.IndexOf(_turn.Members, member)) };
        }
    }

    /// <summary>Takes over changed addresses. The member that is asked first stays the first one if it is still in the list.</summary>
    public void Change(FollowedAddresses changed)
    {
        lock (_lock)
        {
            var (members, first) = _turn;
            MemberConnection[] now =
            [
                .. changed.Current.Select(address => Array.Find(members, member => member.Address == address) ?? new MemberConnection(address, location)),
            ];
            _turn = new(now, Math.Max(0, Array.IndexOf(now, members[first])));
            Addresses = changed;
        }
    }

    public void Dispose()
    {
        foreach (var member in _turn.Members)
        {
            member.Dispose();
        }
    }

    private sealed record Turn(MemberConnection[] Members, int First)
    {
        public MemberConnection FirstMember => Members[First];
    }
}
