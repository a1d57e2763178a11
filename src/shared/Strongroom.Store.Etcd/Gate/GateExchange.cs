using System.Net.Sockets;
using Google.Protobuf;
using Grpc.Core;
using Strongroom.Files;

namespace Strongroom.Store.Etcd.Gate;

/// <summary>One connection to a gate: one request, and its answers. Only a watch has more than one answer.</summary>
internal sealed class GateExchange<TRequest, TResponse>(string socket, string member)
    : IClientStreamWriter<TRequest>,
        IAsyncStreamReader<TResponse>,
        IDisposable
{
    // Leaves room for the envelope.
    private const int MaxAnswerLength = MemberConnection.MaxAnswerLength + 16;

    private NetworkStream? _stream;
    private MessageParser? _parser;

    public WriteOptions? WriteOptions { get; set; }

    public TResponse Current { get; private set; } = default!;

    public Task WriteAsync(TRequest message) => WriteAsync(message, CancellationToken.None);

    public async Task WriteAsync(TRequest message, CancellationToken cancellationToken)
    {
        var (call, responseParser) = Wrap(message);
        _parser = responseParser;
        call.Member = member;
        try
        {
            _stream = new(await UnixSocketClient.ConnectAsync(socket, cancellationToken), ownsSocket: true);
            await GateFrames.WriteAsync(_stream, call, cancellationToken);
        }
        catch (Exception lost) when (lost is SocketException or IOException)
        {
            throw CreateNoAnswerError(didNothing: _stream is null);
        }
    }

    public async Task<bool> MoveNext(CancellationToken cancellationToken)
    {
        try
        {
            var answer = await GateFrames.ReadAsync(_stream!, GateAnswer.Parser, MaxAnswerLength, cancellationToken);
            if (answer.Failure is { } failure)
            {
                throw new GateException((StatusCode)failure.Code, failure.Detail, new(failure.Why, failure.DidNothing, failure.Lasts));
            }

            Current = (TResponse)_parser!.ParseFrom(answer.Response);
            return true;
        }
        catch (Exception lost) when (lost is IOException or ObjectDisposedException)
        {
            throw CreateNoAnswerError(didNothing: false);
        }
    }

    public Task CompleteAsync() => Task.CompletedTask;

    public void Dispose() => _stream?.Dispose();

    private static (GateCall Call, MessageParser ResponseParser) Wrap(TRequest request) =>
        request switch
        {
            RangeRequest range => (new() { Range = range }, RangeResponse.Parser),
            TxnRequest txn => (new() { Txn = txn }, TxnResponse.Parser),
            CompactionRequest compaction => (new() { Compaction = compaction }, CompactionResponse.Parser),
            WatchRequest watch => (new() { Watch = watch }, WatchResponse.Parser),
            MemberListRequest list => (new() { MemberList = list }, MemberListResponse.Parser),
            Ignored status when typeof(TResponse) == typeof(StatusResponse) => (new() { Status = status }, StatusResponse.Parser),
            _ => throw new NotSupportedException("A gate has no such call."),
        };

    private GateException CreateNoAnswerError(bool didNothing)
    {
        var why = $"the control plane does not answer at {socket}";
        return new(StatusCode.Unavailable, why, new MemberFailure(why, didNothing, Lasts: false));
    }
}
