using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Runtime.Versioning;
using System.Text;

namespace Strongroom.Platform.Tests.Network;

public sealed class UnixSocketServerTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Next_connection_is_served_after_a_failed_accept_and_a_failed_connection()
    {
        var served = new TaskCompletionSource();
        var script = new ConcurrentQueue<Func<Socket>>([
            () => throw new SocketException((int)SocketError.TooManyOpenSockets),
            () => throw new SocketException((int)SocketError.ConnectionAborted),
            () => throw new IOException("another cause"),
            NewSocket,
            NewSocket,
        ]);
        var connections = 0;
        var failures = 0;
        using var stop = new CancellationTokenSource();
        var serving = AcceptLoop.ServeAsync(AcceptAsync, ServeAsync, maxConnections: 1, _ => failures++, stop.Token);
        await served.Task.WaitAsync(Waiting.Limit, Cancel);
        await stop.CancelAsync();
        await serving;
        Assert.Equal(4, failures);

        async ValueTask<Socket> AcceptAsync(CancellationToken stopping)
        {
            if (!script.TryDequeue(out var next))
            {
                await Waiting.ForeverAsync(stopping);
            }

            return next!();
        }

        Task ServeAsync(Socket connection, CancellationToken stopping)
        {
            if (connections++ == 0)
            {
                throw new InvalidOperationException("the first one fails");
            }

            served.SetResult();
            return Task.CompletedTask;
        }
    }

    [Theory]
    [InlineData(UnixSocketServer.MaxPathLength)]
    [InlineData(UnixSocketServer.MaxPathLength + 1)]
    [InlineData(250)]
    [SupportedOSPlatform("linux")]
    public async Task Socket_is_at_its_path_whatever_the_length(int bytes)
    {
        using var folder = new TemporaryDirectory();
        var padding = new string('x', Math.Max(0, bytes - Encoding.UTF8.GetByteCount(folder["é /s"])));
        var path = Path.Combine(Directory.CreateDirectory(folder["é " + padding]).FullName, "s");
        using var stop = new CancellationTokenSource();
        using (var server = new UnixSocketServer(path, backlog: 4))
        {
            var serving = server.ServeAsync(EchoAsync, maxConnections: 4, _ => { }, stop.Token);
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(path));
            Assert.Equal([1], await UnixSocketClient.AskAsync(path, [1], Cancel));
            Assert.Equal([2], await Task.Run(() => UnixSocketClient.Ask(path, [2], Waiting.Limit), Cancel));
            using var connection = UnixSocketClient.TryConnect(path);
            Assert.NotNull(connection);
            await stop.CancelAsync();
            await serving;
        }

        Assert.False(File.Exists(path));

        static async Task EchoAsync(Socket connection, CancellationToken cancel)
        {
            var request = new byte[1];
            await connection.ReceiveAsync(request, cancel);
            await connection.SendAsync(request, cancel);
        }
    }

    // The open address usually gets the descriptor's number through which the first server was bound.
    [Fact]
    [SupportedOSPlatform("linux")]
    public void Closing_a_server_keeps_the_socket_of_the_same_name_in_another_long_folder()
    {
        using var folder = new TemporaryDirectory();
        var other = LongPath('b');
        using var first = new UnixSocketServer(LongPath('a'), backlog: 1);
        using var second = new UnixSocketServer(other, backlog: 1);
        using var address = new UnixSocketAddress(other);
        first.Dispose();
        Assert.True(File.Exists(other));

        string LongPath(char letter) => Path.Combine(Directory.CreateDirectory(folder[new string(letter, 200)]).FullName, "s");
    }

    [Fact]
    public async Task Missing_folder_gives_the_same_error_whatever_its_length()
    {
        using var folder = new TemporaryDirectory();
        var ofShort = await Assert.ThrowsAsync<SocketException>(() => UnixSocketClient.ConnectAsync(folder["x/s"], Cancel));
        var ofLong = await Assert.ThrowsAsync<SocketException>(() => UnixSocketClient.ConnectAsync(folder[new string('x', 200) + "/s"], Cancel));
        Assert.Equal(ofShort.SocketErrorCode, ofLong.SocketErrorCode);
    }

    private static Socket NewSocket() => new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
}
