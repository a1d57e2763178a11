using Grpc.Core;
using Strongroom.Files;

namespace Strongroom.Store.Etcd;

/// <summary>Sends requests to the members of etcd, one after another until one answers. The next request goes to that member first.</summary>
/// <param name="location">Names the first members to ask.</param>
/// <param name="file">The file that stores the current members. Null: no file.</param>
internal sealed class EtcdMembers(EtcdLocation location, TimeProvider clock, string? file = null) : IDisposable
{
    private const int MaxStaleAnswers = 2;

    // A member that is stopped or disconnected does not even refuse a request. After a failure, etcd has a new leader in about two seconds.
    private static readonly TimeSpan AnswerDeadline = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan FirstAnswerDeadline = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ShortAnswerDeadline = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);

    // Clients wait for this time before they try another machine, so it must stay short on an overloaded one.
    private static readonly TimeSpan MaxWaitWhenBusy = TimeSpan.FromSeconds(9);
    private static readonly TimeSpan MaxCountedWrite = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    // With this header, a member that has lost its leader returns an error immediately. Without it, the member would wait for a leader.
    internal static readonly Metadata RequireLeader = new() { { "hasleader", "true" } };

    private readonly MemberRing _ring = new(location, FollowedAddresses.Read(file, location.Members));

    // Set once, by FollowMemberList.
    private MemberList? _list;

    // In ticks. A lost update does no harm.
    private long _averageWriteTicks;

    public LastSeen LastSeen { get; } = new(location);

    public delegate AsyncUnaryCall<T> Call<T>(KV.KVClient records, CallOptions options);

    /// <summary>Sends a request that may be executed twice.</summary>
    /// <exception cref="StoreAwayException">No member answers.</exception>
    public async Task<T> ReadAsync<T>(Call<T> call, CancellationToken cancel)
        where T : class, IAnswer => (await SendWithFailoverAsync(call, mayRepeat: true, AnswerDeadline, cancel))!;

    /// <summary>Sends a program's first request. Waits longer, because that can take seconds on a busy machine.</summary>
    /// <exception cref="StoreAwayException">No member answers.</exception>
    public async Task<T> ReadFirstAsync<T>(Call<T> call, CancellationToken cancel)
        where T : class, IAnswer
    {
        // Resolve all names in parallel, so that slow look-ups don't add up.
        foreach (var member in _ring.All)
        {
            Outgoing.BeginLookUp(member.Host);
        }

        return (await SendWithFailoverAsync(call, mayRepeat: true, FirstAnswerDeadline, cancel))!;
    }

    /// <summary>Sends a read whose answer is tiny. If a member is slow, this soon tries the next one.</summary>
    /// <exception cref="StoreAwayException">No member answers.</exception>
    public async Task<T> ReadShortAsync<T>(Call<T> call, CancellationToken cancel)
        where T : class, IAnswer => (await SendWithFailoverAsync(call, mayRepeat: true, ShortAnswerDeadline, cancel))!;

    /// <summary>Sends a request that must not be executed twice.</summary>
    /// <returns>Null if the request was sent but no answer arrived.</returns>
    /// <exception cref="StoreAwayException">No member could be reached. Nothing was sent.</exception>
    public Task<TxnResponse?> WriteAsync(TxnRequest request, CancellationToken cancel) =>
        WriteAsync((records, options) => records.TxnAsync(request, options), cancel);

    /// <inheritdoc cref="WriteAsync(TxnRequest, CancellationToken)"/>
    public async Task<T?> WriteAsync<T>(Call<T> call, CancellationToken cancel)
        where T : class, IAnswer
    {
        var began = clock.GetTimestamp();
        var answer = await SendWithFailoverAsync(call, mayRepeat: false, AnswerDeadline, cancel);
        var took = Math.Min(clock.GetElapsedTime(began).Ticks, MaxCountedWrite.Ticks);
        Volatile.Write(ref _averageWriteTicks, ((3 * AverageWriteTime.Ticks) + took) / 4); // a moving average
        return answer;
    }

    /// <summary>The smoothed time of the last writes.</summary>
    public TimeSpan AverageWriteTime => new(Volatile.Read(ref _averageWriteTicks));

    public bool IsCurrent(MemberConnection member) => _ring.Current == member;

    /// <summary>Opens a stream for watches. If the stream fails, call <see cref="SwitchAwayFrom"/> with the member.</summary>
    public (MemberConnection Member, AsyncDuplexStreamingCall<WatchRequest, WatchResponse> Stream) OpenWatchStream(CancellationToken cancel)
    {
        var member = _ring.Current;
        return (member, member.Changes.Watch(new CallOptions(RequireLeader, cancellationToken: cancel)));
    }

    /// <summary>Sends later requests to another member.</summary>
    public void SwitchAwayFrom(MemberConnection member) => _ring.SwitchAwayFrom(member);

    /// <summary>The state of every member some seconds ago. Empty before <see cref="FollowMemberList"/> is called.</summary>
    public IReadOnlyList<StoreMember> States => _list?.States ?? [];

    /// <summary>Begins to follow etcd's own list of members, so that the store still finds etcd after members were replaced.</summary>
    public void FollowMemberList()
    {
        _list = new(_ring, LastSeen, location, file);
        _list.Start(clock);
    }

    public void Dispose()
    {
        _list?.Dispose();
        _ring.Dispose();
    }

    // Sends the request to one member after another, while they are unreachable, silent or outdated.
    // Returns null if the request must not be repeated and its outcome is unknown.
    private async Task<T?> SendWithFailoverAsync<T>(Call<T> call, bool mayRepeat, TimeSpan limitPerMember, CancellationToken cancel)
        where T : class, IAnswer
    {
        var began = clock.GetTimestamp();
        using var totalDeadline = new AnswerDeadline(MaxWait, clock, cancel);
        var failures = new Dictionary<string, MemberFailure>(StringComparer.Ordinal);
        var staleAnswers = 0;
        for (var attempt = 1; ; attempt++)
        {
            var member = _ring.Current;
            var memberCount = _ring.Count;
            var knownRevision = LastSeen.Revision;
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            deadline.CancelAfter(limitPerMember);
            try
            {
                var answer = await call(member.Records, new CallOptions(RequireLeader, cancellationToken: deadline.Token)).ResponseAsync;

                // A member that was paused can answer with old data once (etcd-io/etcd#20418). After a rollback, every answer is old.
                var isStale = answer.Header.Revision < knownRevision;
                if (mayRepeat && isStale && staleAnswers < MaxStaleAnswers)
                {
                    staleAnswers++;
                    SwitchAwayFrom(member);
                    await Task.Delay(Pause, clock, cancel);
                    continue;
                }

                LastSeen.CheckAnswer(knownRevision, answer.Header);
                return answer;
            }
            catch (RpcException failed) when (!EtcdErrors.IsOutsideHistory(failed) && !EtcdErrors.IsTooLong(failed))
            {
                if (EtcdErrors.FindFinalRefusal(failed, location) is { } refusal)
                {
                    throw refusal;
                }
                var failure = EtcdErrors.Explain(failed, location);
                failures[member.Address] = failure;
                SwitchAwayFrom(member);
                if (!mayRepeat && !failure.DidNothing)
                {
                    return null;
                }
            }
            catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
            {
                failures[member.Address] = new(member.ExplainTimeout(limitPerMember), DidNothing: false, Lasts: false);
                SwitchAwayFrom(member);
                if (!mayRepeat)
                {
                    return null;
                }
            }
            if (attempt % memberCount == 0) // the end of a round
            {
                // Lasting failures are certificate faults. Try a second round first, because the files may be new.
                var isPermanent = attempt > memberCount && failures.Values.All(failure => failure.Lasts);
                if (isPermanent || totalDeadline.IsOver || clock.GetElapsedTime(began) > MaxWaitWhenBusy)
                {
                    var causes = string.Join("; ", failures.Select(failure => $"{failure.Key}: {failure.Value.Why}"));
                    var remedy = isPermanent ? "the certificates fit each other" : "most of its members run and can be reached";
                    throw new StoreAwayException($"The store {location.Name} in etcd does not answer ({causes}). It will as soon as {remedy}.");
                }
                await Task.Delay(Pause, clock, cancel);
            }
        }
    }
}
