using System.Net.Sockets;

namespace Strongroom.Files;

/// <summary>Serves the connections of a listening socket. If one connection fails, the others continue.</summary>
public static class AcceptLoop
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    /// <inheritdoc cref="UnixSocketServer.ServeAsync"/>
    public static async Task ServeAsync(
        Func<CancellationToken, ValueTask<Socket>> accept,
        Func<Socket, CancellationToken, Task> serve,
        int maxConnections,
        Action<Exception> failed,
        CancellationToken stop
    )
    {
        var connectionTasks = new List<Task>();
        while (!stop.IsCancellationRequested)
        {
            connectionTasks.RemoveAll(task => task.IsCompleted);
            if (connectionTasks.Count == maxConnections)
            {
                await Task.WhenAny(connectionTasks).ConfigureAwait(false);
                continue;
            }

            try
            {
                var connection = await accept(stop).ConfigureAwait(false);
                connectionTasks.Add(ServeOneAsync(connection));
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested) { }
            catch (Exception e)
            {
                // The client has already disconnected, or the system temporarily lacks resources for another connection.
                failed(e);
                await Task.Delay(RetryDelay, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        await Task.WhenAll(connectionTasks).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        async Task ServeOneAsync(Socket connection)
        {
            try
            {
                using (connection)
                {
                    await serve(connection, stop).ConfigureAwait(false);
                }
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested) { }
            catch (Exception e)
            {
                failed(e);
            }
        }
    }
}
