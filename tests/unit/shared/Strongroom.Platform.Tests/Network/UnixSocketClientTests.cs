using System.Net.Sockets;

namespace Strongroom.Platform.Tests.Network;

[System.Runtime.Versioning.SupportedOSPlatform("linux")]
public sealed class UnixSocketClientTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Answer_is_read_until_the_server_closes_the_connection()
    {
        using var folder = new TemporaryDirectory();
        using var stop = new CancellationTokenSource();
        using var server = new UnixSocketServer(folder["s"], backlog: 4);
        var serving = server.ServeAsync(AnswerAsync, maxConnections: 4, _ => { }, stop.Token);

        Assert.Equal(300_000, (await UnixSocketClient.AskAsync(folder["s"], [3], Cancel)).Length);
        Assert.Equal(400_000, (await Task.Run(() => UnixSocketClient.Ask(folder["s"], [4], Waiting.Limit), Cancel)).Length);
        await stop.CancelAsync();
        await serving;

        static async Task AnswerAsync(Socket connection, CancellationToken cancel)
        {
            var request = new byte[1];
            await connection.ReceiveAsync(request, cancel);
            await connection.SendAsync(new byte[request[0] * 100_000], cancel);
        }
    }

    [Fact]
    public void Blocking_request_gives_up_when_the_server_is_silent()
    {
        using var folder = new TemporaryDirectory();
        using var server = new UnixSocketServer(folder["s"], backlog: 4);
        Assert.Throws<IOException>(() => UnixSocketClient.Ask(folder["s"], [1], TimeSpan.FromMilliseconds(10)));
    }

    [Fact]
    public async Task Connection_fails_without_a_server()
    {
        using var folder = new TemporaryDirectory();
        using var socket = UnixSocketClient.TryConnect(folder["s"]);
        Assert.Null(socket);
        await Assert.ThrowsAsync<SocketException>(() => UnixSocketClient.AskAsync(folder["s"], [1], Cancel));
    }
}
