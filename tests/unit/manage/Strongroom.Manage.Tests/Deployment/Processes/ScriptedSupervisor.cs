using System.Collections.Concurrent;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment.Processes;

namespace Strongroom.Manage.Tests.Deployment.Processes;

/// <summary>Answers on a supervisor's socket, and runs nothing.</summary>
internal sealed class ScriptedSupervisor : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly SupervisorSocket _socket;
    private readonly Task _serving;

    public ScriptedSupervisor(string path)
    {
        _socket = new(path, AnswerAsync, NullLogger.Instance);
        _serving = _socket.ServeAsync(_stop.Token);
    }

    public ConcurrentQueue<SupervisorVerb> Verbs { get; } = new();

    public Func<ChildReport[]> Children { get; set; } = () => [];

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _socket.Dispose();
        _stop.Dispose();
    }

    private Task<ChildReport[]> AnswerAsync(SupervisorVerb verb, CancellationToken cancel)
    {
        Verbs.Enqueue(verb);
        return Task.FromResult(Children());
    }
}
