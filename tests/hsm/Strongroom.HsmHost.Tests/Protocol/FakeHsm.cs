using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

/// <summary>
/// A fake HSM that does what a real one does not do on demand: it falls silent, refuses connections, takes long, is behind, or lists other HSMs. It answers
/// every Echo and counts what it is asked.
/// </summary>
internal sealed class FakeHsm : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly X509Certificate2 _certificate;
    private readonly ConcurrentDictionary<Function, int> _counts = new();
    private readonly ConcurrentQueue<ulong> _ids = new();
    private volatile TaskCompletionSource? _silence;

    public FakeHsm(TestAuthority customer)
    {
        _certificate = customer.IssueServer(IPAddress.Loopback);
        _listener.Start();
        _ = AcceptAsync();
    }

    public IPEndPoint EndPoint => (IPEndPoint)_listener.LocalEndpoint;

    public string Id => $"hsm-{EndPoint.Port}";

    /// <summary>What it answers to ListHsms; null: it refuses, as an HSM of an older release does.</summary>
    public IReadOnlyList<FakeHsm>? Listed { get; set; }

    /// <summary>How long an Echo takes.</summary>
    public TimeSpan Slowness { get; set; }

    /// <summary>How long every answer takes, as on a busy machine.</summary>
    public TimeSpan Delay { get; set; }

    /// <summary>Whether it drops the connection in place of the next answer to an Echo.</summary>
    public bool LosesNextEcho { get; set; }

    /// <summary>Whether it answers that its data is older than what the client has seen. A real HSM does so only when the store is slow.</summary>
    public bool IsBehind { get; set; }

    /// <summary>What happens before it answers that a connection's ticket is refused.</summary>
    public Action? Attaching { get; set; }

    /// <summary>The ids of the Echo requests.</summary>
    public IReadOnlyCollection<ulong> EchoIds => _ids;

    /// <summary>While true, nothing is answered on any connection, like a stopped process.</summary>
    public bool IsSilent
    {
        get => _silence is not null;
        set
        {
            var before = _silence;
            _silence = value ? new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously) : null;
            before?.TrySetResult();
        }
    }

    public int Count(Function function) => _counts.GetValueOrDefault(function);

    public WireHsmPlace Place => new(Id, EndPoint.Address.ToString(), (ulong)EndPoint.Port, "zone-1");

    public void Dispose()
    {
        IsSilent = false;
        _listener.Dispose();
        _certificate.Dispose();
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                _ = ServeAsync(await _listener.AcceptTcpClientAsync());
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The test is over.
        }
    }

    private async Task ServeAsync(TcpClient socket)
    {
        using (socket)
        {
            await using var stream = new SslStream(socket.GetStream());
            try
            {
                await WaitWhileSilentAsync();
                await stream.AuthenticateAsServerAsync(
                    new SslServerAuthenticationOptions { ServerCertificate = _certificate, ApplicationProtocols = [new(ProtocolLimits.Alpn)] }
                );
                await AnswerAsync(stream);
            }
            catch (Exception e) when (e is IOException or System.Security.Authentication.AuthenticationException or ObjectDisposedException)
            {
                // The client has left.
            }
        }
    }

    private static Task TakeAsync(TimeSpan time) => time == default ? Task.CompletedTask : RealTime.PassAsync(time);

    private Task WaitWhileSilentAsync() => _silence?.Task ?? Task.CompletedTask;

    private async Task AnswerAsync(SslStream stream)
    {
        var reader = new FrameReader();
        var writer = new FrameWriter();
        var length = new byte[Frames.PrefixSize];
        while (true)
        {
            await stream.ReadExactlyAsync(length);
            var frame = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
            await stream.ReadExactlyAsync(frame);
            await WaitWhileSilentAsync();
            var head = reader.Request(frame);
            _counts.AddOrUpdate(head.Function, 1, (_, count) => count + 1);
            var reply = new ArrayBufferWriter<byte>();
            switch (head.Function)
            {
                case Function.Hello:
                    writer.Reply(reply, head.Id, 1, 1, new HelloReply(ProtocolLimits.Versions[^1], new byte[32], TestHsm.Cluster, Id, ProtocolLimits.Frame));
                    break;
                case Function.Attach:
                    Attaching?.Invoke();
                    writer.Reply(reply, head.Id, 1, 1, new AttachReply(false, "the fake knows no ticket"));
                    break;
                case var _ when IsBehind:
                    writer.Refusal(reply, head.Id, (ulong)Status.Behind, 1, 1, "behind");
                    break;
                case Function.CloseAllSessions:
                    writer.Reply(reply, head.Id, 1, 1, new CloseAllSessionsReply());
                    break;
                case Function.ListHsms when Listed is { } listed:
                    writer.Reply(reply, head.Id, 1, 1, new ListHsmsReply([.. listed.Select(hsm => hsm.Place)]));
                    break;
                case Function.Echo:
                    _ids.Enqueue(head.Id);
                    if (LosesNextEcho)
                    {
                        LosesNextEcho = false;
                        return;
                    }

                    await TakeAsync(Slowness);
                    writer.Reply(reply, head.Id, 1, 1, new EchoReply(reader.Fields<EchoRequest>().Data));
                    break;
                default:
                    writer.Refusal(reply, head.Id, 0x54, 1, 1, "not served");
                    break;
            }

            await TakeAsync(Delay);
            await stream.WriteAsync(reply.WrittenMemory);
        }
    }
}
