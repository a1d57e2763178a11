using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Strongroom.Client;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Valid and invalid input on port 2223. After every test, another client must still be served.</summary>
[SystemTest(Needs.Processes)]
public sealed class DataListenerTests(TestHsm hsm) : IClassFixture<TestHsm>, IAsyncLifetime
{
    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await using var other = new HsmClient(hsm.Options);
        Assert.Equal([1, 2, 3], (await other.EchoAsync(new byte[] { 1, 2, 3 })).ToArray());
    }

    [Fact]
    public async Task Requests_in_one_write_are_all_answered_by_their_ids()
    {
        using var raw = await RawConnection.AttachedAsync(hsm.EndPoint);
        var all = Enumerable.Range(0, 500).SelectMany(i => RawConnection.Frame<EchoRequest, EchoReply>((ulong)i, new(BitConverter.GetBytes(i)))).ToArray();
        await raw.Stream.WriteAsync(all, TestContext.Current.CancellationToken);
        var seen = new HashSet<ulong>();
        for (var i = 0; i < 500; i++)
        {
            var head = await raw.ReceiveAsync();
            Assert.Equal((int)head.Id, BitConverter.ToInt32(raw.Reader.Fields<EchoReply>().Data.Span));
            seen.Add(head.Id);
        }

        Assert.Equal(500, seen.Count);
    }

    [Fact]
    public async Task Largest_request_is_returned_unchanged()
    {
        await using var client = new HsmClient(hsm.Options);
        var data = new byte[ProtocolLimits.Data];
        System.Security.Cryptography.RandomNumberGenerator.Fill(data);
        Assert.True((await client.EchoAsync(data, TestContext.Current.CancellationToken)).Span.SequenceEqual(data));
    }

    [Fact]
    public async Task A_frame_that_arrives_byte_by_byte_is_served()
    {
        using var raw = await RawConnection.AttachedAsync(hsm.EndPoint);
        foreach (var part in RawConnection.Frame<EchoRequest, EchoReply>(9, new("slow"u8.ToArray())))
        {
            await raw.Stream.WriteAsync(new[] { part }, TestContext.Current.CancellationToken);
        }

        Assert.Equal(9UL, (await raw.ReceiveAsync()).Id);
        Assert.Equal("slow"u8.ToArray(), raw.Reader.Fields<EchoReply>().Data.ToArray());
    }

    [Theory]
    [InlineData("ffffffff", "4294967295")]
    [InlineData("00110001", "1114113")]
    [InlineData("00000000", "0 bytes")]
    [InlineData("0000000584010300ff", "request")]
    [InlineData("000000079f01030000410aff", "request")]
    [InlineData("00000006840103000000", "EchoRequest")]
    [InlineData("000000088501030000410a00", "follow the array")]
    [InlineData("0000000785010300006 10a", "EchoRequest")]
    public async Task A_malformed_frame_ends_its_connection_with_the_cause_in_the_log(string hex, string cause)
    {
        using var raw = await RawConnection.AttachedAsync(hsm.EndPoint);
        var before = hsm.Process.Log.Length;
        await raw.Stream.WriteAsync(Convert.FromHexString(hex.Replace(" ", "", StringComparison.Ordinal)), TestContext.Current.CancellationToken);
        Assert.True(await raw.IsClosedAsync());
        await Waiting.ForAsync(() => Task.FromResult(hsm.Process.Log[before..]), log => log.Contains(cause, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Requests_before_a_malformed_frame_are_answered()
    {
        using var raw = await RawConnection.AttachedAsync(hsm.EndPoint);
        byte[] both = [.. RawConnection.Frame<EchoRequest, EchoReply>(9, new("before"u8.ToArray())), .. new byte[4]];
        await raw.Stream.WriteAsync(both, TestContext.Current.CancellationToken);
        Assert.Equal(9UL, (await raw.ReceiveAsync()).Id);
        Assert.True(await raw.IsClosedAsync());
    }

    [Fact]
    public async Task Unknown_function_is_refused_and_the_connection_stays_open()
    {
        using var raw = await RawConnection.AttachedAsync(hsm.EndPoint);
        await raw.Stream.WriteAsync(new byte[] { 0, 0, 0, 7, 0x84, 5, 0x19, 0x27, 0x0F, 0, 0 }, TestContext.Current.CancellationToken);
        var head = await raw.ReceiveAsync();
        Assert.Equal((5UL, 0x54UL), (head.Id, head.Rv));
        await raw.SendAsync<EchoRequest, EchoReply>(6, new(new byte[1]));
        Assert.Equal((6UL, 0UL), ((await raw.ReceiveAsync()).Id, 0UL));
    }

    [Fact]
    public async Task Nothing_is_served_before_the_instance_has_proved_its_key()
    {
        using (var raw = await RawConnection.OpenAsync(hsm.EndPoint))
        {
            await raw.SendAsync<EchoRequest, EchoReply>(1, new(new byte[1]));
            Assert.True(await raw.IsClosedAsync());
        }

        using (var raw = await RawConnection.OpenAsync(hsm.EndPoint))
        {
            await raw.HelloAsync();
            await raw.SendAsync<GenerateKeyRequest, GenerateKeyReply>(2, new(3, 1, new WireMechanism(0x1080, 0, null, null, null, null, null, null, null), []));
            Assert.True(await raw.IsClosedAsync());
        }

        using (var raw = await RawConnection.OpenAsync(hsm.EndPoint))
        {
            await raw.SendAsync<AttachRequest, AttachReply>(1, new(new byte[64], null));
            Assert.True(await raw.IsClosedAsync());
        }
    }

    [Fact]
    public async Task A_wrong_proof_is_refused_and_its_challenge_is_spent()
    {
        using var raw = await RawConnection.OpenAsync(hsm.EndPoint);
        var message = await raw.HelloAsync();
        using var other = new InstanceKeyPair();
        Assert.NotEqual(0UL, (await raw.AttachAsync(other.Sign(message))).Rv);
        Assert.True(await raw.IsClosedAsync());
    }

    [Fact]
    public async Task A_proof_from_another_connection_is_refused()
    {
        using var first = await RawConnection.OpenAsync(hsm.EndPoint);
        var proof = first.Key.Sign(await first.HelloAsync());
        using var second = await RawConnection.OpenAsync(hsm.EndPoint);
        await second.SendAsync<HelloRequest, HelloReply>(1, new([4], first.Key.PublicKey, "replay"));
        await second.ReceiveAsync();
        Assert.NotEqual(0UL, (await second.AttachAsync(proof)).Rv);
    }

    [Theory]
    [InlineData(new ulong[] { 1 }, Ckr.FunctionFailed, "Upgrade the client")]
    [InlineData(new ulong[] { 1, 2, 3 }, Ckr.FunctionFailed, "Upgrade the client")]
    [InlineData(new ulong[] { 1000 }, Ckr.FunctionNotSupported, "Upgrade the HSM")]
    public async Task Client_without_a_common_version_learns_what_to_upgrade(ulong[] versions, ulong rv, string advice)
    {
        using var raw = await RawConnection.OpenAsync(hsm.EndPoint);
        await raw.SendAsync<HelloRequest, HelloReply>(1, new(versions, raw.Key.PublicKey, "another release"));
        Assert.Equal(rv, (await raw.ReceiveAsync()).Rv);
        var (cause, code) = raw.Reader.Refusal();
        Assert.Contains(advice, cause, StringComparison.Ordinal);
        Assert.Null(code);
        Assert.True(await raw.IsClosedAsync());
    }

    [Theory]
    [InlineData(new ulong[] { 1, 2, 3, 4 }, null)]
    [InlineData(new ulong[] { 4, 5 }, RefusalCode.Other)]
    public async Task Refusals_have_a_code_from_version_5_on(ulong[] versions, RefusalCode? code)
    {
        using var raw = await RawConnection.OpenAsync(hsm.EndPoint);
        await raw.SendAsync<HelloRequest, HelloReply>(1, new(versions, raw.Key.PublicKey, "raw"));
        await raw.ReceiveAsync();
        Assert.Equal(versions[^1], raw.Reader.Fields<HelloReply>().Version);
        Assert.NotEqual(0UL, (await raw.AttachAsync(new byte[64])).Rv);
        Assert.Equal(code, raw.Reader.Refusal().Code);
    }

    [Fact]
    public async Task Before_Attach_only_short_frames_are_read()
    {
        using var raw = await RawConnection.OpenAsync(hsm.EndPoint);
        await raw.Stream.WriteAsync(new byte[] { 0, 0, 0x20, 0 }, TestContext.Current.CancellationToken);
        Assert.True(await raw.IsClosedAsync());
    }

    [Fact]
    public async Task Tls_below_1_3_is_refused()
    {
        using var socket = new TcpClient();
        await socket.ConnectAsync(hsm.EndPoint, TestContext.Current.CancellationToken);
        await using var stream = new SslStream(socket.GetStream(), false, RawConnection.AnyCertificate);
        var refused = await Record.ExceptionAsync(() =>
            stream.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions
                {
                    TargetHost = "x",
                    EnabledSslProtocols = SslProtocols.Tls12,
                    ApplicationProtocols = [new(ProtocolLimits.Alpn)],
                },
                TestContext.Current.CancellationToken
            )
        );
        Assert.True(refused is AuthenticationException or IOException, refused?.ToString() ?? "accepted");
    }

    [Fact]
    public async Task A_silent_connection_is_dropped()
    {
        using var raw = await RawConnection.OpenAsync(hsm.EndPoint);
        Assert.True(await raw.IsClosedAsync());
    }

    [Fact]
    public async Task Connections_that_never_finish_their_handshake_leave_room_for_others()
    {
        var flood = new List<Socket>();
        try
        {
            for (var i = 0; i < 600; i++)
            {
                var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
                flood.Add(socket);
                try
                {
                    await socket.ConnectAsync(hsm.EndPoint, TestContext.Current.CancellationToken);
                }
                catch (SocketException)
                {
                    // The HSM refused the connection before it was complete.
                }
            }

            await Waiting.UntilAsync(() => hsm.Process.Log.Contains("there are 256 handshakes", StringComparison.Ordinal));

            // The client goes on trying until the oldest handshake is old enough to be closed.
            await using var client = new HsmClient(hsm.Options with { ReachWithin = TimeSpan.FromMinutes(2) });
            Assert.Equal([7], (await client.EchoAsync(new byte[] { 7 }, TestContext.Current.CancellationToken)).ToArray());
            Assert.NotEqual(0, await hsm.MetricAsync("strongroom_limit_evictions_total{limit=\"handshakes\"}"));
        }
        finally
        {
            flood.ForEach(socket => socket.Dispose());
        }
    }

    [Fact]
    public async Task A_client_that_never_reads_disturbs_nobody_and_is_dropped()
    {
        using var raw = await RawConnection.AttachedAsync(hsm.EndPoint);
        var frame = RawConnection.Frame<EchoRequest, EchoReply>(1, new(new byte[ProtocolLimits.Data]));
        using var enough = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var before = hsm.Process.Log.Length;
        var refused = await Record.ExceptionAsync(async () =>
        {
            // The HSM stops reading when the client does not read its replies, so these writes block in the end.
            while (true)
            {
                await raw.Stream.WriteAsync(frame, enough.Token);
            }
        });
        Assert.IsType<IOException>(refused, exactMatch: false);

        // The line of the log may still be in the pipe.
        await Waiting.UntilAsync(() => hsm.Process.Log[before..].Contains("does not read", StringComparison.Ordinal));
    }
}
