using System.Buffers;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.Serving;

namespace Strongroom.Aws.Tests.Tls;

public sealed class TlsServerTests
{
    public static TheoryData<bool> IdleAndBusy => [false, true];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(SslProtocols.Tls12, false)]
    [InlineData(SslProtocols.Tls12, true)]
    [InlineData(SslProtocols.Tls13, false)]
    [InlineData(SslProtocols.Tls13, true)]
    public async Task Pipelined_requests_of_all_sizes_are_answered_in_order(SslProtocols version, bool isBusy)
    {
        await using var server = await HttpsServer.StartAsync(isBusy, EchoAsync);
        await Task.WhenAll(Enumerable.Range(0, 4).Select(seed => ExchangeAsync(new Random(seed))));

#pragma warning disable CA5394 // A seed makes the test repeatable.
        async Task ExchangeAsync(Random random)
        {
            int[] sizes = [1, 1, 30, 30, 3950, 4096, 4097, 16384, 16385, 70_000, 300_000];
            var bodies = random.GetItems(sizes, 30).Select(size => random.GetHexString(size)).ToArray();
            var requests = bodies.Select((body, at) => Post(body, isLast: at == bodies.Length - 1, random.Next(2) * random.Next(15_000), random.Next(3) == 0));
            await using var client = await server.ConnectAsync(version);
            var reading = ReadBodiesAsync(client);
            for (var rest = requests.SelectMany(request => request).ToArray().AsMemory(); !rest.IsEmpty; )
            {
                var length = Math.Min(rest.Length, 1 + random.Next(1 << random.Next(16)));
                await client.WriteAsync(rest[..length], Cancel);
                rest = rest[length..];
            }

            Assert.Equal(bodies, await reading);
        }
#pragma warning restore CA5394
    }

    [Theory]
    [MemberData(nameof(IdleAndBusy))]
    public async Task Request_and_response_are_cleared_while_the_connection_stays_open(bool isBusy)
    {
        var left = new List<byte>();
        await using var server = await HttpsServer.StartAsync(isBusy, async http =>
        {
            http.Response.ContentLength = 6;
            await http.Response.StartAsync(Cancel);
            var (read, room) = (await http.Request.BodyReader.ReadAtLeastAsync(6, Cancel), http.Response.BodyWriter.GetMemory(6)[..6]);
            read.Buffer.CopyTo(room.Span);
            http.Request.BodyReader.AdvanceTo(read.Buffer.End);
            http.Response.BodyWriter.Advance(6);
            await http.Response.BodyWriter.FlushAsync(Cancel);
            left.AddRange([.. read.Buffer.ToArray(), .. room.ToArray()]);
        });

        Assert.Equal("secret", await AskAsync(server, "secret"));
        Assert.Equal(new byte[12], left);
    }

    [Fact]
    public async Task Request_counts_as_https()
    {
        await using var server = await HttpsServer.StartAsync(false, http => WriteAsync(http, Encoding.ASCII.GetBytes(http.Request.Scheme)));
        Assert.Equal("https", await AskAsync(server, "x"));
    }

    [Theory]
    [MemberData(nameof(IdleAndBusy))]
    public async Task Output_waits_for_a_client_that_does_not_read(bool isBusy)
    {
        const int MaxParts = 40_000; // far more than the kernel's buffers hold
        var written = new TaskCompletionSource<int>();
        await using var server = await HttpsServer.StartAsync(isBusy, async http =>
        {
            var part = Encoding.ASCII.GetBytes(new string('#', 2000));
            for (var parts = 1; !written.Task.IsCompleted; parts++)
            {
                var writing = http.Response.Body.WriteAsync(part, Cancel).AsTask();
                await writing.WaitAsync(TimeSpan.FromMilliseconds(200), Cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (!writing.IsCompleted || parts == MaxParts)
                {
                    written.SetResult(parts);
                }

                await writing;
            }
        });
        await using var client = await server.ConnectAsync();
        await client.WriteAsync(Post("x"), Cancel);

        Assert.InRange(await written.Task, 1, MaxParts - 1);
        Assert.Equal(2000 * await written.Task, Assert.Single(await ReadBodiesAsync(client)).AsSpan().Count('#'));
    }

    [Theory]
    [InlineData(false, "")]
    [InlineData(false, "GET / HTTP/1.1\r\nHost: a\r\n\r\n")]
    [InlineData(false, "\x16\x03\x01\x02")]
    [InlineData(true, "")]
    [InlineData(true, "not a record of TLS")]
    [InlineData(true, "\x17\x03\x03\x02")]
    public async Task Broken_connection_ends_without_an_error_in_the_log(bool hasHandshake, string sent)
    {
        await using var server = await HttpsServer.StartAsync(true, EchoAsync);
        await using var network = await server.ConnectWithoutTlsAsync();
        await using var client = hasHandshake ? await server.HandshakeAsync(network, SslProtocols.None) : null;
        await network.WriteAsync(Encoding.ASCII.GetBytes(sent), Cancel);
        network.Socket.Shutdown(SocketShutdown.Send);

        await Waiting.UntilAsync(() => server.EndedConnections == 1, "the connection has ended");
        Assert.Equal("next", await AskAsync(server, "next"));
        Assert.Empty(server.Errors);
    }

    [Theory]
    [MemberData(nameof(IdleAndBusy))]
    public async Task Stopping_ends_an_idle_connection(bool isBusy)
    {
        await using var server = await HttpsServer.StartAsync(isBusy, EchoAsync);
        await using var client = await server.ConnectAsync();
        await client.WriteAsync(Post("x", isLast: false), Cancel);
        await client.ReadExactlyAsync(new byte[1], Cancel);

        // After 30 s, the server would abort the connection.
        await server.StopAsync().WaitAsync(TimeSpan.FromSeconds(25), Cancel);
        Assert.Equal(1, server.EndedConnections);
    }

    [Fact]
    public async Task Malformed_trailer_in_a_later_record_is_a_bad_request()
    {
        await using var server = await HttpsServer.StartAsync(false, EchoAsync);
        await using var client = await server.ConnectAsync();
        await client.WriteAsync("POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n0\r\nX: y\r\n"u8.ToArray(), Cancel);
        await client.WriteAsync("no colon\r\n\r\n"u8.ToArray(), Cancel);

        using var reader = new StreamReader(client);
        Assert.Equal("HTTP/1.1 400 Bad Request", await reader.ReadLineAsync(Cancel));
    }

    [Fact]
    public async Task Request_is_aborted_when_its_client_leaves()
    {
        var aborted = new TaskCompletionSource();
        await using var server = await HttpsServer.StartAsync(true, async http =>
        {
            await using var registration = http.RequestAborted.Register(aborted.SetResult);
            await http.Response.Body.FlushAsync(Cancel);
            await aborted.Task;
        });
        await using (var client = await server.ConnectAsync())
        {
            await client.WriteAsync(Post("x"), Cancel);
            await client.ReadExactlyAsync(new byte[1], Cancel);
        }

        await Waiting.UntilAsync(() => aborted.Task.IsCompleted && server.EndedConnections == 1, "the request is aborted");
        Assert.Empty(server.Errors);
    }

    [Theory]
    [InlineData(TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, true)]
    [InlineData(TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384, true)]
    [InlineData(TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA, false)]
    public async Task Tls_12_needs_sha_2(TlsCipherSuite cipher, bool isAccepted)
    {
        await using var server = await HttpsServer.StartAsync(false, EchoAsync);
        await using var network = await server.ConnectWithoutTlsAsync();
        Assert.Equal(isAccepted, await Record.ExceptionAsync(() => server.HandshakeAsync(network, SslProtocols.None, new([cipher]))) is null);
    }

    private static async Task EchoAsync(HttpContext http) => await WriteAsync(http, (await RequestBody.ReadAsync(http.Request))!);

    private static async Task WriteAsync(HttpContext http, byte[] body)
    {
        http.Response.ContentLength = body.Length;
        await http.Response.Body.WriteAsync(body, Cancel);
    }

    private static byte[] Post(string body, bool isLast = true, int padding = 0, bool isChunked = false) =>
        Encoding.ASCII.GetBytes(
            $"POST / HTTP/1.1\r\nHost: a\r\nPadding: {new string('p', padding)}\r\nConnection: {(isLast ? "close" : "keep-alive")}\r\n"
                + (isChunked ? $"Transfer-Encoding: chunked\r\n\r\n{body.Length:x}\r\n{body}\r\n0\r\n\r\n" : $"Content-Length: {body.Length}\r\n\r\n{body}")
        );

    private static async Task<string> AskAsync(HttpsServer server, string body)
    {
        await using var client = await server.ConnectAsync();
        await client.WriteAsync(Post(body), Cancel);
        return Assert.Single(await ReadBodiesAsync(client));
    }

    private static async Task<string[]> ReadBodiesAsync(Stream client)
    {
        using var reader = new StreamReader(client, leaveOpen: true);
        return [.. (await reader.ReadToEndAsync(Cancel)).Split("HTTP/1.1 200 OK").Skip(1).Select(response => response.Split("\r\n\r\n", 2)[1])];
    }
}
