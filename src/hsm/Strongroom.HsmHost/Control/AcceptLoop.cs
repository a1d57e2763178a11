using System.Net.Sockets;
using Microsoft.Extensions.Logging;

namespace Strongroom.HsmHost.Control;

/// <summary>
/// Accepts and serves connections, up to a maximum number at the same time. If accepting or serving a connection fails, the others
/// continue.
/// </summary>
internal sealed class AcceptLoop : IAsyncDisposable
{
    private static readonly TimeSpan AgainAfter = TimeSpan.FromMilliseconds(100);

    private readonly Func<CancellationToken, ValueTask<Socket>> _accept;
    private readonly Func<Socket, CancellationToken, Task> _serve;
    private readonly ILogger _logger;
    private readonly SemaphoreSlim _places;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _running;

    /// <summary>Starts accepting connections.</summary>
    /// <param name="accept">Waits for the next connection.</param>
    /// <param name="serve">Serves a connection until it ends. The loop disposes the connection.</param>
    /// <param name="most">The maximum number of connections at the same time.</param>
    /// <param name="logger">The log for failures.</param>
    public AcceptLoop(Func<CancellationToken, ValueTask<Socket>> accept, Func<Socket, CancellationToken, Task> serve, int most, ILogger logger)
    {
        (_accept, _serve, _logger, _places) = (accept, serve, logger, new SemaphoreSlim(most, most));
        _running = Task.Run(RunAsync);
    }

    /// <summary>Accepts no more connections, and waits until the open ones have ended.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _running;
        _stopping.Dispose();
        _places.Dispose();
    }

    private async Task RunAsync()
    {
        var open = new List<Task>();
        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                await _places.WaitAsync(_stopping.Token);
                open.RemoveAll(task => task.IsCompleted);
                open.Add(ServeAsync(await NextAsync()));
            }
            catch (OperationCanceledException) when (_stopping.IsCancellationRequested) { }
        }

        await Task.WhenAll(open);
    }

    // Accepting can fail because the client has already disconnected, or because the system temporarily lacks resources for another
    // connection.
    private async Task<Socket> NextAsync()
    {
        while (true)
        {
            try
            {
                return await _accept(_stopping.Token);
            }
#pragma warning disable CA1031 // Every exception must be caught here. If this loop ended, nobody could administer the HSM any more or see why.
            catch (Exception e) when (!_stopping.IsCancellationRequested)
            {
                Log.ControlClosed(_logger, e.Message);
                await Task.Delay(AgainAfter, _stopping.Token);
            }
#pragma warning restore CA1031
        }
    }

    private async Task ServeAsync(Socket connection)
    {
        try
        {
            using (connection)
            {
                await _serve(connection, _stopping.Token);
            }
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            // The client has disconnected, or this HSM is stopping.
        }
#pragma warning disable CA1031 // Every exception must be caught here, because nothing awaits the task of a single connection.
        catch (Exception e)
        {
            Log.ControlClosed(_logger, e.Message);
        }
#pragma warning restore CA1031
        finally
        {
            _places.Release();
        }
    }
}
