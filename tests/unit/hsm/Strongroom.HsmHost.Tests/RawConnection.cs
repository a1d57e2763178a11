using System.Buffers;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.Client;
using Strongroom.Wire;

namespace Strongroom.HsmHost;

/// <summary>A connection on which any bytes can be sent, right or wrong.</summary>
internal sealed class RawConnection : IDisposable
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(1);

    private readonly TcpClient _socket = new() { NoDelay = true };
    private readonly FrameReader _reader = new();
    private readonly bool _ownsKey;
    private SslStream? _stream;
    private Stream? _local;

    private RawConnection(InstanceKeyPair? key) => (Key, _ownsKey) = (key ?? new InstanceKeyPair(), key is null);

    /// <summary>Accepts any server certificate, as an attacker would.</summary>
    public static bool AnyCertificate(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors) => certificate is not null;

    public InstanceKeyPair Key { get; }

    public Stream Stream => _local ?? _stream!;

    public Socket Tcp => _socket.Client;

    public FrameReader Reader => _reader;

    /// <summary>Connects and performs the TLS handshake.</summary>
    /// <param name="hsm">where the HSM listens</param>
    /// <param name="key">the instance's; a fresh one if none is given</param>
    /// <param name="from">the local address to connect from</param>
    public static async Task<RawConnection> OpenAsync(IPEndPoint hsm, InstanceKeyPair? key = null, IPAddress? from = null)
    {
        var raw = new RawConnection(key);
        if (from is not null)
        {
            raw._socket.Client.Bind(new IPEndPoint(from, 0));
        }

        await raw._socket.ConnectAsync(hsm);
        raw._stream = new SslStream(raw._socket.GetStream(), false, AnyCertificate);
        await raw._stream.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions { TargetHost = TestHsm.Cluster, ApplicationProtocols = [new(ProtocolLimits.Alpn)] }
        );
        return raw;
    }

    public static async Task<RawConnection> AttachedAsync(IPEndPoint hsm)
    {
        var raw = await OpenAsync(hsm);
        Assert.Equal(0UL, (await raw.AttachAsync(raw.Key.Sign(await raw.HelloAsync()))).Rv);
        return raw;
    }

    /// <summary>Sends and receives all further frames over this socket, and owns it.</summary>
    public void ContinueOn(Socket local) => _local = new NetworkStream(local, ownsSocket: true);

    /// <summary>Sends the hello request. Returns the data that the instance must sign to attach.</summary>
    public async Task<byte[]> HelloAsync()
    {
        await SendAsync<HelloRequest, HelloReply>(1, new(ProtocolLimits.Versions.ToArray(), Key.PublicKey, "raw"));
        Assert.Equal(0UL, (await ReceiveAsync()).Rv);
        var hello = _reader.Fields<HelloReply>();
        return [.. "strongroom attach v1\0"u8, .. hello.Challenge.Span, .. Encoding.UTF8.GetBytes(hello.Cluster), 0, .. Encoding.UTF8.GetBytes(hello.Hsm)];
    }

    public async Task<ReplyHead> AttachAsync(byte[] signature, byte[]? ticket = null)
    {
        await SendAsync<AttachRequest, AttachReply>(2, new(signature, ticket is null ? (ReadOnlyMemory<byte>?)null : ticket));
        return await ReceiveAsync();
    }

    public async Task SendAsync<TRequest, TReply>(ulong id, TRequest request)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply> => await Stream.WriteAsync(Frame<TRequest, TReply>(id, request));

    public static byte[] Frame<TRequest, TReply>(ulong id, TRequest request)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        var output = new ArrayBufferWriter<byte>();
        new FrameWriter().Request<TRequest, TReply>(output, id, 0, 0, request);
        return output.WrittenSpan.ToArray();
    }

    public async Task<ReplyHead> ReceiveAsync()
    {
        var length = new byte[4];
        await Stream.ReadExactlyAsync(length).AsTask().WaitAsync(MaxWait);
        var frame = new byte[System.Buffers.Binary.BinaryPrimitives.ReadInt32BigEndian(length)];
        await Stream.ReadExactlyAsync(frame).AsTask().WaitAsync(MaxWait);
        return _reader.Reply(frame);
    }

    /// <summary>
    /// Repeats the request while the HSM answers that it is behind, as a client does. The HSM has not carried out the request then. On a busy machine, any HSM
    /// of a cluster may give this answer at any time.
    /// </summary>
    /// <param name="ask">sends the request and returns the CKR_ value of its answer</param>
    public static async Task<ulong> WhileBehindAsync(Func<Task<ulong>> ask)
    {
        for (var i = 0; ; i++)
        {
            if (await ask() is var rv && (rv != (ulong)Status.Behind || i == 100))
            {
                return rv;
            }
        }
    }

    /// <summary>True if the HSM ends the connection, whatever it sent before.</summary>
    public async Task<bool> IsClosedAsync()
    {
        var ignored = new byte[65536];
        using var deadline = new CancellationTokenSource(MaxWait);
        try
        {
            while (await Stream.ReadAsync(ignored, deadline.Token) > 0) { }

            return true;
        }
        catch (IOException)
        {
            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    public void Dispose()
    {
        if (_ownsKey)
        {
            Key.Dispose();
        }

        _local?.Dispose();
        _stream?.Dispose();
        _socket.Dispose();
    }
}
