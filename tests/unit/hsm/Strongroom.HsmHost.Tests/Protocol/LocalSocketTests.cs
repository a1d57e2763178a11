using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Strongroom.Client;
using Strongroom.Hsm.Outcomes;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

[SystemTest(Needs.Processes)]
public sealed class LocalSocketTests(TestHsm hsm) : IClassFixture<TestHsm>, IDisposable
{
    private readonly byte[] _name = RandomNumberGenerator.GetBytes(16);
    private readonly Socket _listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Moved_connection_returns_frames_of_all_sizes_and_closes_its_TCP_socket()
    {
        using var raw = await MovedAsync();
        Assert.Equal(0, await raw.Tcp.ReceiveAsync(new byte[1], Cancel));
        var data = RandomNumberGenerator.GetBytes(ProtocolLimits.Data);
        var lengths = new[] { 32, 4 << 10, 64 << 10, 128 << 10, 160 << 10, data.Length - 8 }.SelectMany(size => Enumerable.Range(size - 24, 32)).ToHashSet();
        var frames = lengths.SelectMany(length => RawConnection.Frame<EchoRequest, EchoReply>((ulong)length, new(data.AsMemory(0, length))));
        var sending = raw.Stream.WriteAsync(frames.ToArray(), Cancel).AsTask();
        while (lengths.Count > 0)
        {
            var length = (int)(await raw.ReceiveAsync()).Id;
            Assert.True(lengths.Remove(length) && raw.Reader.Fields<EchoReply>().Data.Span.SequenceEqual(data.AsSpan(0, length)));
        }

        await sending;

        // A long reply comes from outside the reading loop.
        Assert.Equal(Rv.Ok, await AskAsync<GenerateRandomRequest, GenerateRandomReply>(raw, new(ProtocolLimits.Data)));
        Assert.Equal(Rv.FunctionRejected, await ConnectAsync(raw, PlaceOf(raw)));
        Assert.Equal(Rv.FunctionRejected, await MoveAsync(raw));
    }

    [Theory]
    [InlineData(0)] // another machine
    [InlineData(1)] // another network namespace
    [InlineData(2)] // a proxy in between
    public async Task HSM_does_not_connect_when_a_part_of_the_place_differs(int part)
    {
        using var raw = await LoggedInAsync();
        Listen();
        var place = PlaceOf(raw);
        place[part] += "1";
        Assert.Equal(Rv.FunctionRejected, await ConnectAsync(raw, place));
        Assert.Equal(Rv.FunctionRejected, await ConnectAsync(raw, PlaceOf(raw)));
        Assert.Equal(Rv.FunctionRejected, await MoveAsync(raw));
        Assert.False(_listener.Poll(0, SelectMode.SelectRead));
    }

    [Fact]
    public async Task HSM_does_not_connect_without_a_login()
    {
        using var raw = await RawConnection.AttachedAsync(hsm.EndPoint);
        Listen();
        Assert.Equal(Rv.UserNotLoggedIn, await ConnectAsync(raw, PlaceOf(raw)));
        Assert.False(_listener.Poll(0, SelectMode.SelectRead));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Connection_keeps_TLS_when_the_listener_is_missing_or_full(bool isFull)
    {
        using var raw = await LoggedInAsync();
        using var other = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        if (isFull)
        {
            await other.ConnectAsync(Listen(), Cancel);
        }

        Assert.Equal(Rv.FunctionFailed, await ConnectAsync(raw, PlaceOf(raw)));
        Assert.Equal(Rv.FunctionRejected, await MoveAsync(raw));
    }

    [Fact]
    public async Task Socket_that_the_client_has_not_confirmed_is_never_read_and_ends_with_the_connection()
    {
        using var raw = await LoggedInAsync();
        using var local = await AcceptAsync(raw);
        await local.SendAsync(RawConnection.Frame<MoveToLocalSocketRequest, MoveToLocalSocketReply>(9, new()), Cancel);
        Assert.Equal(Rv.Ok, await AskAsync<EchoRequest, EchoReply>(raw, new(new byte[1])));
        raw.Tcp.Close();

        // The kernel reports a reset only if the HSM has left data unread.
        var end = await Assert.ThrowsAsync<SocketException>(() => local.ReceiveAsync(new byte[1], Cancel).AsTask());
        Assert.Equal(SocketError.ConnectionReset, end.SocketErrorCode);
    }

    [Theory]
    [InlineData("7fffffff")] // too long
    [InlineData("0000000584010a0000")] // Login without fields, which fails outside the reading loop
    public async Task Malformed_frame_ends_a_moved_connection(string frame)
    {
        using var raw = await MovedAsync();
        await raw.Stream.WriteAsync(Convert.FromHexString(frame), Cancel);
        Assert.True(await raw.IsClosedAsync());
    }

    [Fact]
    public async Task Client_that_never_reads_is_dropped()
    {
        using var raw = await MovedAsync();
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        var frame = RawConnection.Frame<EchoRequest, EchoReply>(9, new(new byte[60_000]));
        await Assert.ThrowsAsync<IOException>(async () =>
        {
            while (true)
            {
                await raw.Stream.WriteAsync(frame, deadline.Token);
            }
        });
    }

    [Fact]
    public async Task Enforcing_client_certificates_ends_a_moved_connection_without_one()
    {
        using var raw = await MovedAsync();
        using var customers = new ClientAuthority("customer");
        await using var admin = new HsmClient(hsm.Options with { ClientCertificate = customers.Issue() });
        await admin.LoginAsync(UserType.So, "admin", "adminpassword"u8.ToArray(), Cancel);
        await admin.RegisterTrustAnchorAsync(customers.Pem, Cancel);
        await admin.SetMtlsEnforcementAsync(true, Cancel);
        var isClosed = await raw.IsClosedAsync();
        await admin.SetMtlsEnforcementAsync(false, Cancel);
        Assert.True(isClosed);
    }

    [Fact]
    public async Task Forbidding_local_sockets_ends_moved_connections_and_keeps_the_others_on_TLS()
    {
        using var moved = await MovedAsync();
        using var other = await LoggedInAsync();
        await using var admin = new HsmClient(hsm.Options);
        await admin.LoginAsync(UserType.So, "admin", "adminpassword"u8.ToArray(), Cancel);
        await admin.ChangeSettingsAsync([new("local-socket", "off")], Cancel);
        var (isClosed, answer) = (await moved.IsClosedAsync(), await ConnectAsync(other, PlaceOf(other)));
        await admin.ChangeSettingsAsync([new("local-socket", "on")], Cancel);
        Assert.Equal((true, Rv.FunctionRejected), (isClosed, answer));
        Assert.Equal(Rv.Ok, await ConnectAsync(other, PlaceOf(other)));
    }

    public void Dispose() => _listener.Dispose();

    private static string[] PlaceOf(RawConnection raw)
    {
        var cookie = new byte[8];
        raw.Tcp.GetRawSocketOption(1, 71, cookie); // SO_NETNS_COOKIE
        return [File.ReadAllLines("/proc/sys/kernel/random/boot_id")[0], $"{BitConverter.ToUInt64(cookie)}", $"{((IPEndPoint)raw.Tcp.LocalEndPoint!).Port}"];
    }

    private static async Task<Rv> AskAsync<TRequest, TReply>(RawConnection raw, TRequest request)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        await raw.SendAsync<TRequest, TReply>(id: 0, request); // The HSM does not take such requests for repetitions.
        return (Rv)(await raw.ReceiveAsync()).Rv;
    }

    private static Task<Rv> MoveAsync(RawConnection raw) => AskAsync<MoveToLocalSocketRequest, MoveToLocalSocketReply>(raw, new());

    private Task<Rv> ConnectAsync(RawConnection raw, string[] place) =>
        AskAsync<ConnectLocalSocketRequest, ConnectLocalSocketReply>(raw, new(string.Join(' ', place), _name));

    private UnixDomainSocketEndPoint Listen()
    {
        var address = new UnixDomainSocketEndPoint($"\0strongroom-{Convert.ToHexStringLower(_name)}");
        _listener.Bind(address);
        _listener.Listen(0);
        return address;
    }

    private async Task<Socket> AcceptAsync(RawConnection raw)
    {
        Listen();
        Assert.Equal(Rv.Ok, await ConnectAsync(raw, PlaceOf(raw)));
        var (local, secret) = (await _listener.AcceptAsync(Cancel), new byte[32]);
        await local.ReceiveAsync(secret, Cancel);
        Assert.Equal(raw.Reader.Fields<ConnectLocalSocketReply>().Secret.ToArray(), secret);
        return local;
    }

    private async Task<RawConnection> MovedAsync()
    {
        var raw = await LoggedInAsync();
        var local = await AcceptAsync(raw);
        Assert.Equal(Rv.Ok, await MoveAsync(raw));
        raw.ContinueOn(local);
        return raw;
    }

    private async Task<RawConnection> LoggedInAsync()
    {
        var raw = await RawConnection.AttachedAsync(hsm.EndPoint);
        Assert.Equal(Rv.Ok, await AskAsync<LoginRequest, LoginReply>(raw, new((ulong)UserType.So, "admin:adminpassword"u8.ToArray())));
        return raw;
    }
}
