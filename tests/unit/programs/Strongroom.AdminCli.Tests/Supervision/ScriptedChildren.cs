using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment.Processes;

namespace Strongroom.AdminCli.Tests.Supervision;

/// <summary>Gives prepared reports on the socket of a supervisor or of the servers, and then repeats the last one.</summary>
internal sealed class ScriptedChildren : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly SupervisorSocket _socket;
    private readonly Task _serving;
    private int _requests;

    public ScriptedChildren(string path, params ChildReport[][] answers)
    {
        _socket = new(path, (_, _) => Task.FromResult(answers[Math.Min(Interlocked.Increment(ref _requests), answers.Length) - 1]), NullLogger.Instance);
        _serving = _socket.ServeAsync(_stop.Token);
    }

    public int Requests => Volatile.Read(ref _requests);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        _socket.Dispose();
        _stop.Dispose();
    }
}
