using System.Collections.Concurrent;
using Google.Protobuf;
using Grpc.Core;
using Strongroom.Files;

namespace Strongroom.Store.Etcd.Administration;

/// <summary>
/// Changes and checks the members of an etcd. Each call goes to the one member at HOST:PORT. A call that fails throws <see cref="StoreAwayException"/>, and
/// may have had its effect anyway. So callers read the list of members again. Thread-safe.
/// </summary>
/// <param name="ca">A PEM file with the certificates that members may present.</param>
public sealed class EtcdAdministrator(string ca, string certificate, string key) : IEtcdAdministrator
{
    private const int Deactivate = 2;
    private const int NoSpace = 1;
    private const int Corrupt = 2;

    // Each limit includes the handshake.
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan ChangeTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan DefragmentTimeout = TimeSpan.FromMinutes(10);

    private readonly EtcdLocation _location = new([], Name: "", ca, certificate, key);
    private readonly ConcurrentDictionary<string, MemberConnection> _connections = new(StringComparer.Ordinal);

    /// <summary>Returns the member's status, or null if the member does not answer.</summary>
    public async Task<MemberStatus?> FindStatusAsync(string member, CancellationToken cancel)
    {
        try
        {
            var status = await CallAsync(member, (etcd, options) => etcd.Maintenance.StatusAsync(new(), options), AnswerTimeout, cancel);
            return new(status.Header.MemberId, status.Leader, status.IsLearner, status.RaftAppliedIndex, status.DbSize, status.DbSizeInUse)
            {
                Revision = status.Header.Revision,
                Term = status.RaftTerm,
                KnowsDamage = status.Errors.Any(error => error.Contains("CORRUPT", StringComparison.Ordinal)),
                Version = Version.TryParse(status.Version.Split('-')[0], out var version) ? version : null,
            };
        }
        catch (StoreAwayException)
        {
            return null;
        }
    }

    /// <summary>Lists the members. Only a voter that reaches a majority answers, so the list is not outdated.</summary>
    public async Task<ListedMember[]> ListAsync(string voter, CancellationToken cancel)
    {
        // Before etcd 3.5, a member's list can be outdated. This read makes the member apply all commits first.
        await CallAsync(
            voter,
            (etcd, options) => etcd.Records.RangeAsync(new() { Key = ByteString.CopyFromUtf8("/") }, options.WithHeaders(EtcdMembers.RequireLeader)),
            AnswerTimeout,
            cancel
        );
        var listed = await CallAsync(voter, (etcd, options) => etcd.Cluster.MemberListAsync(new(), options), AnswerTimeout, cancel);
        return [.. listed.Members.Select(member => new ListedMember(member.Id, member.Name, member.PeerUrls.FirstOrDefault() ?? "", member.IsLearner))];
    }

    public Task AddVoterAsync(string voter, string peerUrl, CancellationToken cancel) =>
        CallAsync(voter, (etcd, options) => etcd.Cluster.MemberAddAsync(new() { PeerUrls = { peerUrl } }, options), ChangeTimeout, cancel);

    public Task AddLearnerAsync(string voter, string peerUrl, CancellationToken cancel) =>
        CallAsync(voter, (etcd, options) => etcd.Cluster.MemberAddAsync(new() { PeerUrls = { peerUrl }, IsLearner = true }, options), ChangeTimeout, cancel);

    /// <summary>Makes a learner a voter. etcd also promotes a dead learner, which can cost it the majority.</summary>
    public Task PromoteAsync(string voter, ulong learner, CancellationToken cancel) =>
        CallAsync(voter, (etcd, options) => etcd.Cluster.MemberPromoteAsync(new() { Id = learner }, options), ChangeTimeout, cancel);

    public Task MoveAsync(string voter, ulong member, string peerUrl, CancellationToken cancel) =>
        CallAsync(voter, (etcd, options) => etcd.Cluster.MemberUpdateAsync(new() { Id = member, PeerUrls = { peerUrl } }, options), ChangeTimeout, cancel);

    public Task RemoveAsync(string voter, ulong member, CancellationToken cancel) =>
        CallAsync(voter, (etcd, options) => etcd.Cluster.MemberRemoveAsync(new() { Id = member }, options), ChangeTimeout, cancel);

    public Task MoveLeaderAsync(string leader, ulong successor, CancellationToken cancel) =>
        CallAsync(leader, (etcd, options) => etcd.Maintenance.MoveLeaderAsync(new() { Id = successor }, options), AnswerTimeout, cancel);

    /// <summary>Defragments a member's database. The member answers no other request meanwhile.</summary>
    public Task DefragmentAsync(string voter, CancellationToken cancel) =>
        CallAsync(voter, (etcd, options) => etcd.Maintenance.DefragmentAsync(new(), options), DefragmentTimeout, cancel);

    /// <summary>Returns the alarms. While there is one, etcd refuses writes.</summary>
    public async Task<(ulong Member, bool IsOfQuota)[]> ListAlarmsAsync(string voter, CancellationToken cancel)
    {
        var answer = await CallAsync(voter, (etcd, options) => etcd.Maintenance.AlarmAsync(new(), options), AnswerTimeout, cancel);
        return [.. answer.Alarms.Select(alarm => (alarm.MemberId, alarm.Alarm == NoSpace))];
    }

    public Task EndAlarmAsync(string voter, ulong member, bool isOfQuota, CancellationToken cancel)
    {
        var request = new AlarmRequest
        {
            Action = Deactivate,
            MemberId = member,
            Alarm = isOfQuota ? NoSpace : Corrupt,
        };
        return CallAsync(voter, (etcd, options) => etcd.Maintenance.AlarmAsync(request, options), ChangeTimeout, cancel);
    }

    public void Dispose()
    {
        foreach (var connection in _connections.Values)
        {
            connection.Dispose();
        }
    }

    private async Task<T> CallAsync<T>(string address, Func<MemberConnection, CallOptions, AsyncUnaryCall<T>> call, TimeSpan limit, CancellationToken cancel)
    {
        var member = _connections.GetOrAdd(address, _ => new(address, _location));
        using var deadline = new AnswerDeadline(limit, cancel);
        try
        {
            return await call(member, new CallOptions(cancellationToken: deadline.Token)).ResponseAsync;
        }
        catch (RpcException failed)
        {
            throw new StoreAwayException($"etcd at {address}: {EtcdErrors.Explain(failed, _location).Why}", failed);
        }
        catch (OperationCanceledException late) when (!cancel.IsCancellationRequested)
        {
            throw new StoreAwayException($"etcd at {address}: {member.ExplainTimeout(limit)}", late);
        }
    }
}
