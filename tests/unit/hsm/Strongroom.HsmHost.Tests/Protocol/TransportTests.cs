using System.Diagnostics;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using Strongroom.HsmHost.Attacks;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

[SystemTest(Needs.Processes)]
public sealed class TransportTests(TestHsm hsm) : IClassFixture<TestHsm>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task More_busy_connections_than_threads_are_all_served()
    {
        var unserved = 100;
        await Task.WhenAll(Enumerable.Range(0, unserved).Select(_ => StayBusyAsync()));
        Assert.InRange(HsmProcess.ThreadsOf(hsm.Process.Id, "connection").Count(), 2, 64);

        // No connection becomes idle before the last one has its answers.
        async Task StayBusyAsync()
        {
            using var raw = await RawConnection.AttachedAsync(hsm.EndPoint);
            for (var id = 1UL; Volatile.Read(ref unserved) > 0; id++)
            {
                await raw.SendAsync<EchoRequest, EchoReply>(id, new(new byte[16]));
                Assert.Equal(id, (await raw.ReceiveAsync()).Id);
                Interlocked.Add(ref unserved, id == 10 ? -1 : 0);
            }
        }
    }

    // The sizes are those of the smallest block, a TLS record, and the longest frame without a quota.
    [Theory]
    [InlineData(4 << 10)]
    [InlineData(16 << 10)]
    [InlineData(64 << 10)]
    [InlineData(ProtocolLimits.Data - 8)]
    public async Task Frames_around_a_buffer_size_are_returned_unchanged(int size)
    {
        using var raw = await RawConnection.AttachedAsync(hsm.EndPoint);
        var data = Enumerable.Range(0, size + 8).Select(index => (byte)(index % 251)).ToArray();
        var lengths = Enumerable.Range(size - 24, 32).ToHashSet();
        var frames = lengths.SelectMany(length => RawConnection.Frame<EchoRequest, EchoReply>((ulong)length, new(data.AsMemory(0, length))));
        var sending = raw.Stream.WriteAsync(frames.ToArray(), Cancel).AsTask();
        while (lengths.Count > 0)
        {
            var length = (int)(await raw.ReceiveAsync()).Id;
            Assert.True(lengths.Remove(length) && raw.Reader.Fields<EchoReply>().Data.Span.SequenceEqual(data.AsSpan(0, length)));
        }

        await sending;
    }

    [Theory]
    [InlineData("h2", false)]
    [InlineData(ProtocolLimits.Alpn, true)]
    public async Task Handshake_needs_our_protocol_among_those_offered(string second, bool isAccepted)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(hsm.EndPoint, Cancel);
        await using var tls = new SslStream(client.GetStream(), leaveInnerStreamOpen: false, RawConnection.AnyCertificate);
        var options = new SslClientAuthenticationOptions { TargetHost = "hsm", ApplicationProtocols = [SslApplicationProtocol.Http11, new(second)] };
        var failure = await Record.ExceptionAsync(() => tls.AuthenticateAsClientAsync(options, Cancel));
        Assert.True(isAccepted ? tls.NegotiatedApplicationProtocol.ToString() == second : failure is AuthenticationException);
    }

    [Theory]
    [InlineData("GET /metrics HTTP/1.1\r\nHost: hsm\r\n\r\n", 200)]
    [InlineData("GET /metrics?name=x HTTP/1.0\n\n", 200)]
    [InlineData("GET /metrics/x HTTP/1.1\r\n\r\n", 404)]
    [InlineData("POST /metrics HTTP/1.1\r\n\r\n", 404)]
    [InlineData("PRI * HTTP/2.0\r\n\r\n", 400)]
    [InlineData("\r\n\r\n", 400)]
    [InlineData("GET /metrics HTTP/1.1\r\nEndless: ", 400, 8192)]
    public async Task Metrics_port_answers_only_a_request_for_the_metrics(string request, int status, int length = 0)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(hsm.EndPoint.Address, 9223, Cancel);
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(request.PadRight(length, 'x')), Cancel);
        using var reader = new StreamReader(client.GetStream());
        var answer = await reader.ReadToEndAsync(Cancel);
        Assert.StartsWith($"HTTP/1.1 {status} ", answer, StringComparison.Ordinal);
        Assert.Equal(status == 200, answer.Contains("strongroom_signatures_total", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(3, 0)]
    [InlineData(500, 1)]
    public async Task Few_key_updates_are_accepted_and_a_flood_ends_the_connection(int count, int exitCode)
    {
        using var folder = new TestFolder();
        using var client = Process.Start(AttackProgram.Compile(folder.Path, "key_updates.c", "-lssl", "-lcrypto"), [$"{hsm.EndPoint}", $"{count}"]);
        await client.WaitForExitAsync(Cancel);
        Assert.Equal(exitCode, client.ExitCode);
    }
}
