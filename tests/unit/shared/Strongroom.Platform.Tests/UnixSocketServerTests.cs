using System.Collections.Concurrent;
using System.Net.Sockets;

namespace Strongroom.Platform.Tests;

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

    private static Socket NewSocket() => new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
}
