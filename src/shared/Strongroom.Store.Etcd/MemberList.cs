using Grpc.Core;
using Strongroom.Files;

namespace Strongroom.Store.Etcd;

/// <summary>
/// Follows etcd's own list of members. Without it, a store would know only the members with which it started, and could
/// not reach etcd after all of them were replaced.
/// Also checks for administrators whether each member answers.
/// </summary>
internal sealed class MemberList(MemberRing ring, LastSeen lastSeen, EtcdLocation location, string? file) : IDisposable
{
    private const string Https = "https://";
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan TimingTolerance = TimeSpan.FromMilliseconds(10);

    private readonly EtcdKeys _keys = new(location.Name);
    private readonly CancellationTokenSource _stop = new();

    // Only the loop uses this field and the next one.
    private IReadOnlyList<Member> _listed = [];
    private bool _isSaved;

    /// <summary>The state of each member at the last check.</summary>
    public IReadOnlyList<StoreMember> States { get; private set; } = [];

    public void Start(TimeProvider clock) => _ = Task.Run(() => Background.RepeatAsync(Interval, clock, CheckAsync, _stop.Token));

    /// <summary>Stops the loop. Does not wait for it, because it may be waiting for an answer.</summary>
    public void Dispose() => _stop.Cancel();

    private async Task CheckAsync(CancellationToken stop)
    {
        await RefreshListAsync(stop);
        States = await Task.WhenAll(_listed.Select(member => FindStateAsync(member, stop)));
        await ReturnToOwnMemberAsync(stop);
    }

    // Goes back to this machine's member (the first address), so requests don't stay with a distant or slow one.
    private async Task ReturnToOwnMemberAsync(CancellationToken stop)
    {
        var own = ring.All[0];
        var inUse = ring.Current;
        if (own == inUse || await MeasureReadAsync(own) is not { } ownTime)
        {
            return;
        }

        var otherTime = await MeasureReadAsync(inUse);
        if (otherTime is null || ownTime <= (2 * otherTime) + TimingTolerance)
        {
            ring.SwitchTo(own);
        }

        // Returns null if the member does not answer, or belongs to another etcd.
        async Task<TimeSpan?> MeasureReadAsync(MemberConnection member)
        {
            var began = TimeProvider.System.GetTimestamp();
            RangeResponse? answer = null;
            await FindFailureAsync(
                member,
                async options => answer = await member.Records.RangeAsync(new() { Key = _keys.CommitMarker }, options).ResponseAsync,
                stop
            );
            return answer is not null && lastSeen.IsSameEtcd(answer.Header) ? TimeProvider.System.GetElapsedTime(began) : null;
        }
    }

    // Takes the list from the first member that answers. If etcd refuses to show it, the addresses stay unchanged.
    private async Task RefreshListAsync(CancellationToken stop)
    {
        foreach (var member in ring.All.Prepend(ring.Current))
        {
            MemberListResponse? answer = null;
            await FindFailureAsync(
                member,
                async options => answer = await member.Cluster.MemberListAsync(new() { Linearizable = true }, options).ResponseAsync,
                stop
            );
            if (answer is not null && lastSeen.IsSameEtcd(answer.Header))
            {
                _listed = answer.Members;
                var voters = _listed.Where(listed => !listed.IsLearner);
                UpdateRing([.. voters.Select(FindClientAddress).OfType<string>()]);
                return;
            }
        }
    }

    // Uses the listed addresses from now on, and saves them for the next start.
    private void UpdateRing(string[] listed)
    {
        var newAddresses = ring.Addresses.Follow(listed);
        var isUpToDate = _isSaved && newAddresses.Listed.SequenceEqual(ring.Addresses.Listed);
        if (listed.Length == 0 || isUpToDate)
        {
            return;
        }

        ring.ReplaceAddresses(newAddresses);
        try
        {
            if (file is not null)
            {
                newAddresses.Write(file);
            }

            _isSaved = true;
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            _isSaved = false; // for example because the disk is full; the next check tries again
        }
    }

    private async Task<StoreMember> FindStateAsync(Member listed, CancellationToken stop)
    {
        var name = listed.Name.Length > 0 ? listed.Name : string.Join(',', listed.PeerUrls);
        if (FindClientAddress(listed) is not { } address)
        {
            var advertised = listed.ClientUrls.FirstOrDefault();
            var reason = advertised is null ? "it was added, but has not started yet" : $"it advertises {advertised}, which other machines can't use";
            return new(name, Address: "", reason);
        }

        if (listed.IsLearner)
        {
            using var learner = new MemberConnection(address, location);
            var trouble = await FindFailureAsync(learner, options => learner.Maintenance.StatusAsync(new(), options).ResponseAsync, stop);
            return new(name + StoreMember.LearnerEnding, address, trouble);
        }

        var voter = ring.All.First(connection => connection.Address == address);
        Task ReadAsync(CallOptions options) => voter.Records.RangeAsync(new() { Key = _keys.CommitMarker }, options).ResponseAsync;
        return new(name, address, await FindFailureAsync(voter, ReadAsync, stop));
    }

    // Makes the call with a time limit. Returns why it failed, or null if the member answered.
    private async Task<string?> FindFailureAsync(MemberConnection member, Func<CallOptions, Task> ask, CancellationToken stop)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
        deadline.CancelAfter(AnswerTimeout);
        try
        {
            await ask(new CallOptions(EtcdMembers.RequireLeader, cancellationToken: deadline.Token));
            return null;
        }
        catch (RpcException failed)
        {
            return EtcdErrors.Explain(failed, location).Why;
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return member.ExplainTimeout(AnswerTimeout);
        }
    }

    // Returns the member's HOST:PORT, preferably one that is already in use. Returns null if none is usable from here.
    private string? FindClientAddress(Member member)
    {
        // A member's loopback address is usable only if etcd is configured to be on this machine.
        var allowsLoopback = location.Members.Any(IsLoopback);
        var usable = member
            .ClientUrls.Where(url => url.StartsWith(Https, StringComparison.Ordinal))
            .Select(url => url[Https.Length..].TrimEnd('/'))
            .Where(address => EtcdLocation.IsAddress(address) && (allowsLoopback || !IsLoopback(address)))
            .ToArray();
        return Array.Find(usable, address => ring.Addresses.Current.Contains(address)) ?? usable.FirstOrDefault();
    }

    private static bool IsLoopback(string address) => new Uri(Https + address).IsLoopback;
}
