using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.Client;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

/// <summary>
/// A fake HSM that does what a real one does not do on demand: it falls silent, refuses connections, takes long, is behind, or lists other HSMs. It answers
/// every Echo and counts what it is asked. It has one login for all clients, and replies out of order.
/// </summary>
internal sealed class FakeHsm : IDisposable
{
    /// <summary>The handle of every object that it creates.</summary>
    public const ulong SessionKey = (1UL << 62) + 1;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly X509Certificate2 _certificate;
    private readonly ConcurrentDictionary<Function, int> _counts = new();
    private readonly ConcurrentQueue<ulong> _ids = new();
    private readonly ConcurrentQueue<ulong> _sessions = new();
    private readonly ConcurrentDictionary<TcpClient, bool> _isForgotten = new();
    private readonly ConcurrentDictionary<Function, Func<RequestHead, FrameReader, ReadOnlyMemory<byte>>> _scripts = new();
    private readonly ConcurrentQueue<RequestHead> _scripted = new();
    private volatile TaskCompletionSource? _silence;
    private volatile bool _isLoggedIn;
    private int _pings;

    public FakeHsm(TestAuthority customer)
    {
        _certificate = customer.IssueServer(IPAddress.Loopback);
        _listener.Start();
        _ = AcceptAsync();
    }

    public IPEndPoint EndPoint => (IPEndPoint)_listener.LocalEndpoint;

    public string Id => $"hsm-{EndPoint.Port}";

    /// <summary>The reply to ListHsms. If null, the HSM refuses that call.</summary>
    public IReadOnlyList<FakeHsm>? Listed { get; set; }

    public string Zone { get; set; } = "zone-1";

    /// <summary>Runs before the reply to each Echo with data, Perform and UseKeyToken. Other requests are answered meanwhile.</summary>
    public Func<Task> Work { get; set; } = () => Task.CompletedTask;

    /// <summary>Its answer to Perform. 0: success.</summary>
    public ulong Refusal { get; set; }

    /// <summary>Called before it executes a request.</summary>
    public Action<Function>? Receiving { get; set; }

    /// <summary>Runs between the execution of a Logout and its reply.</summary>
    public Func<Task> AfterLogout { get; set; } = () => Task.CompletedTask;

    public bool IsLoggedIn => _isLoggedIn;

    /// <summary>Whether a client has closed a connection with a TCP reset.</summary>
    public bool WasReset { get; private set; }

    public bool RefusesTickets { get; set; }

    /// <summary>Whether it closes each new connection at once.</summary>
    public bool IsStopped { get; set; }

    /// <summary>Whether it closes the connection when the next request arrives, as an HSM that has found the connection idle.</summary>
    public bool ClosesAtNextRequest { get; set; }

    /// <summary>The number of Echo requests without data. <see cref="Count"/> leaves them out.</summary>
    public int Pings => _pings;

    /// <summary>The session of each Perform.</summary>
    public IReadOnlyCollection<ulong> Sessions => _sessions;

    /// <summary>How long every answer takes, as on a busy machine.</summary>
    public TimeSpan Delay { get; set; }

    /// <summary>Whether it drops the connection in place of the next answer to an Echo.</summary>
    public bool LosesNextEcho { get; set; }

    /// <summary>Whether it executes the next Login, but drops the connection in place of the answer.</summary>
    public bool LosesNextLogin { get; set; }

    /// <summary>The same for the next Update.</summary>
    public bool LosesNextPart { get; set; }

    public ulong Version { get; set; } = ProtocolLimits.Versions[^1];

    /// <summary>Whether it answers that its data is older than what the client has seen. A real HSM does so only when the store is slow.</summary>
    public bool IsBehind { get; set; }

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

    public byte[] PublicKey => _certificate.PublicKey.ExportSubjectPublicKeyInfo();

    public string KeySha256 => ClusterTrust.KeySha256(_certificate);

    /// <summary>Whether it closes the connections of clients without a certificate.</summary>
    public bool RequiresCertificate { get; set; }

    /// <summary>Sets the answer to a function. An <see cref="HsmRefusedException"/> refuses, and an <see cref="IOException"/> drops the connection.</summary>
    public void On<TRequest, TReply>(Func<TRequest, TReply> answer)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply> =>
        _scripts[TRequest.Function] = (head, reader) =>
        {
            _scripted.Enqueue(head);
            var reply = new ArrayBufferWriter<byte>();
            try
            {
                new FrameWriter { Version = Version }.Reply(reply, head.Id, 1, 1, answer(reader.Fields<TRequest>()));
            }
            catch (HsmRefusedException refusal)
            {
                new FrameWriter { Version = Version }.Refusal(reply, head.Id, refusal.Rv, 1, 1, refusal.Cause, (RefusalCode)refusal.Reason);
            }

            return reply.WrittenMemory;
        };

    /// <summary>Returns the ids of the requests for a function whose answer the test has set.</summary>
    public ulong[] IdsOf(Function function) => [.. _scripted.Where(head => head.Function == function).Select(head => head.Id)];

    public int Count(Function function) => _counts.GetValueOrDefault(function);

    public WireHsmPlace Place => new(Id, EndPoint.Address.ToString(), (ulong)EndPoint.Port, Zone);

    /// <summary>Answers nothing more on the open connections, as if a firewall had forgotten them.</summary>
    public void ForgetConnections() => _isForgotten.Keys.ToList().ForEach(socket => _isForgotten[socket] = true);

    public void CloseConnections() => _isForgotten.Keys.ToList().ForEach(socket => socket.Dispose());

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
            if (IsStopped)
            {
                return;
            }

            await using var stream = new SslStream(socket.GetStream());
            _isForgotten[socket] = false;
            try
            {
                await WaitWhileSilentAsync();
                await stream.AuthenticateAsServerAsync(
                    new SslServerAuthenticationOptions
                    {
                        ServerCertificate = _certificate,
                        ApplicationProtocols = [new(ProtocolLimits.Alpn)],
                        ClientCertificateRequired = RequiresCertificate,
                    }
                );
                await AnswerAsync(stream, socket);
            }
            catch (Exception e) when (e is IOException or System.Security.Authentication.AuthenticationException or ObjectDisposedException)
            {
                // The client has left.
                WasReset |= e.InnerException is SocketException { SocketErrorCode: SocketError.ConnectionReset };
            }
        }
    }

    private static Task TakeAsync(TimeSpan time) => time == default ? Task.CompletedTask : RealTime.PassAsync(time);

    private Task WaitWhileSilentAsync() => _silence?.Task ?? Task.CompletedTask;

    private async Task AnswerAsync(SslStream stream, TcpClient socket)
    {
        var reader = new FrameReader { Version = Version };
        var length = new byte[Frames.PrefixSize];
        var writing = new SemaphoreSlim(1, 1);
        while (true)
        {
            await stream.ReadExactlyAsync(length);
            var frame = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
            await stream.ReadExactlyAsync(frame);
            await WaitWhileSilentAsync();
            if (_isForgotten[socket])
            {
                continue;
            }

            if (ClosesAtNextRequest)
            {
                ClosesAtNextRequest = false;
                return;
            }

            var head = reader.Request(frame);
            Receiving?.Invoke(head.Function);
            var echo = head.Function == Function.Echo ? reader.Fields<EchoRequest>().Data : default;
            if (head.Function == Function.Echo && echo.IsEmpty)
            {
                Interlocked.Increment(ref _pings);
            }
            else
            {
                _counts.AddOrUpdate(head.Function, 1, (_, count) => count + 1);
            }

            if (!echo.IsEmpty)
            {
                _ids.Enqueue(head.Id);
                if (LosesNextEcho)
                {
                    LosesNextEcho = false;
                    return;
                }
            }

            if (head.Function == Function.Login && LosesNextLogin)
            {
                (LosesNextLogin, _isLoggedIn) = (false, true);
                return;
            }

            if (head.Function == Function.Update && LosesNextPart)
            {
                LosesNextPart = false;
                return;
            }

            var isWork = !echo.IsEmpty || head.Function is Function.Perform or Function.UseKeyToken;
            _ = SendAsync(
                Answer(head, reader, echo),
                isWork ? Work
                    : head.Function == Function.Logout ? AfterLogout
                    : null
            );
        }

        async Task SendAsync(ReadOnlyMemory<byte> reply, Func<Task>? before)
        {
            await (before?.Invoke() ?? Task.CompletedTask);
            await TakeAsync(Delay);
            await writing.WaitAsync();
            await stream.WriteAsync(reply);
            writing.Release();
        }
    }

    private ReadOnlyMemory<byte> Answer(RequestHead head, FrameReader reader, ReadOnlyMemory<byte> echo)
    {
        if (_scripts.TryGetValue(head.Function, out var script))
        {
            return script(head, reader);
        }

        var (writer, reply) = (new FrameWriter { Version = Version }, new ArrayBufferWriter<byte>());
        switch (head.Function)
        {
            case Function.Hello:
                return Reply(new HelloReply(Version, new byte[32], TestHsm.Cluster, Id, ProtocolLimits.Frame));
            case Function.Attach:
                _isLoggedIn |= reader.Fields<AttachRequest>().Ticket is { IsEmpty: false } && !RefusesTickets;
                return Reply(new AttachReply(_isLoggedIn, _isLoggedIn ? null : "no valid ticket"));
            case var _ when IsBehind:
                return Refuse((ulong)Status.Behind);
            case Function.Login when _isLoggedIn:
                return Refuse(Ckr.UserAlreadyLoggedIn);
            case Function.Login:
                _isLoggedIn = true;
                return Reply(new LoginReply(new byte[1], 3600));
            case Function.RenewTicket:
                return Reply(new RenewTicketReply(new byte[1], 3600));
            case Function.Logout:
                _isLoggedIn = false;
                return Reply(new LogoutReply());
            case Function.CloseAllSessions:
                _isLoggedIn = false;
                return Reply(new CloseAllSessionsReply());
            case Function.ListHsms when Listed is { } listed:
                return Reply(new ListHsmsReply([.. listed.Select(hsm => hsm.Place)]));
            case Function.Echo:
                return Reply(new EchoReply(echo));
            case Function.Perform:
                _sessions.Enqueue(reader.Fields<PerformRequest>().Session);
                return Refusal == 0 ? Reply(new PerformReply(Encoding.ASCII.GetBytes(Id))) : Refuse(Refusal);
            case Function.UseKeyToken:
                return Reply(new UseKeyTokenReply(default));
            case Function.CreateObject:
                return Reply(new CreateObjectReply(SessionKey));
            case Function.CloseSession:
                return Reply(new CloseSessionReply());
            case Function.Update:
                return Reply(new UpdateReply(default));
            case Function.GenerateQuorumToken:
                return Reply(new GenerateQuorumTokenReply(default));
            default:
                return Refuse(Ckr.FunctionNotSupported);
        }

        ReadOnlyMemory<byte> Reply<TReply>(TReply fields)
            where TReply : IWireFields<TReply>
        {
            writer.Reply(reply, head.Id, 1, 1, fields);
            return reply.WrittenMemory;
        }

        ReadOnlyMemory<byte> Refuse(ulong rv)
        {
            writer.Refusal(reply, head.Id, rv, 1, 1, "refused by the fake");
            return reply.WrittenMemory;
        }
    }
}
