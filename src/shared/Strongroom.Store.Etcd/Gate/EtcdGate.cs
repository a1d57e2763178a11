using System.Net.Sockets;
using Google.Protobuf;
using Grpc.Core;

namespace Strongroom.Store.Etcd.Gate;

/// <summary>
/// Lets a process without a key for etcd use one store there. Each connection carries one call, which the caller cancels by closing it. The caller chooses the
/// member and the deadline, and repeats calls, as it does without a gate. Thread-safe.
/// </summary>
/// <param name="location">The store, with the files that the gate uses to connect.</param>
/// <param name="maxUsedBytes">While etcd uses more, callers can't store records. Null: no limit.</param>
public sealed class EtcdGate(string location, long? maxUsedBytes = null) : IDisposable
{
    // etcd accepts requests of 1.5 MiB.
    private const int MaxCallLength = 2 << 20;
    private const int MaxMembers = 64;

    private readonly EtcdLocation _location = EtcdLocation.Parse(location);
    private readonly GateQuota? _quota = maxUsedBytes is { } max ? new(max) : null;

    // Locked while it is used.
    private readonly Dictionary<string, MemberConnection> _members = [];

    public string Location { get; } = location;

    /// <summary>Answers one connection. The caller must have checked who is at its other end.</summary>
    public async Task AnswerAsync(Socket connection, CancellationToken stop)
    {
        using var stream = new NetworkStream(connection);
        using var callEnd = CancellationTokenSource.CreateLinkedTokenSource(stop);
        try
        {
            var call = await GateFrames.ReadAsync(stream, GateRules.Parser, MaxCallLength, stop);
            var callerLeft = stream.ReadAsync(new byte[1], callEnd.Token).AsTask(); // completes at a disconnect
            var answering = AnswerAsync(call, stream, callEnd.Token);
            await Task.WhenAny(answering, callerLeft);
            await callEnd.CancelAsync();
            await Task.WhenAll(answering, callerLeft);
        }
        catch (Exception gone) when (gone is IOException or OperationCanceledException)
        {
            // The caller has disconnected or sent an invalid frame, or the gate stops. No answer is needed.
        }
    }

    public void Dispose() => CloseMembers();

    private static Task SendAsync(Stream caller, IMessage response, CancellationToken cancel) =>
        GateFrames.WriteAsync(caller, new GateAnswer { Response = response.ToByteString() }, cancel);

    private static async Task<IMessage> CallMemberAsync(MemberConnection member, GateCall call, CallOptions options) =>
        call switch
        {
            { Range: { } range } => await member.Records.RangeAsync(range, options),
            { Txn: { } txn } => await member.Records.TxnAsync(txn, options),
            { Compaction: { } compaction } => await member.Records.CompactAsync(compaction, options),
            { MemberList: { } list } => await member.Cluster.MemberListAsync(list, options),
            _ => await member.Maintenance.StatusAsync(new(), options),
        };

    private async Task AnswerAsync(GateCall call, Stream caller, CancellationToken cancel)
    {
        try
        {
            await ForwardAsync(call, caller, cancel);
        }
        catch (RpcException failed)
        {
            var (why, didNothing, lasts) = EtcdErrors.Explain(failed, _location);
            var failure = new GateFailure
            {
                Code = (int)failed.StatusCode,
                Detail = failed.Status.Detail,
                Why = why,
                DidNothing = didNothing,
                Lasts = lasts,
            };
            await GateFrames.WriteAsync(caller, new GateAnswer { Failure = failure }, cancel);
        }
    }

    private async Task ForwardAsync(GateCall call, Stream caller, CancellationToken cancel)
    {
        if (!new GateRules(_location.Name).Allows(call))
        {
            throw new RpcException(new(StatusCode.PermissionDenied, $"this process can use only the store {_location.Name}"));
        }

        var member = GetOrAddConnection(call.Member);
        var options = new CallOptions(EtcdMembers.RequireLeader, cancellationToken: cancel);
        if (_quota is not null && call.Txn is { } txn)
        {
            await _quota.RequireRoomAsync(txn, member, options);
        }

        if (call.Watch is null)
        {
            await SendAsync(caller, await CallMemberAsync(member, call, options), cancel);
            return;
        }

        using var watch = member.Changes.Watch(options);
        await watch.RequestStream.SendAsync(call.Watch, cancel);
        while (await watch.ResponseStream.MoveNext(cancel))
        {
            await SendAsync(caller, watch.ResponseStream.Current, cancel);
        }
    }

    // The caller can name any address, but TLS accepts only a member's certificate there.
    private MemberConnection GetOrAddConnection(string address)
    {
        lock (_members)
        {
            if (_members.TryGetValue(address, out var connection))
            {
                return connection;
            }

            if (_members.Count == MaxMembers) // A caller must not fill the memory with connections.
            {
                CloseMembers();
            }

            return _members[address] = new(address, _location);
        }
    }

    private void CloseMembers()
    {
        lock (_members)
        {
            foreach (var member in _members.Values)
            {
                member.Dispose();
            }

            _members.Clear();
        }
    }
}
