using Strongroom.Files;
using Strongroom.Store.Etcd;
using Strongroom.Store.Etcd.Gate;

namespace Strongroom.Store.Tests.Etcd;

/// <summary>Gates that serve until the tests of a class have ended.</summary>
public sealed class OpenGates : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("gates-");
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _serving = [];

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_serving);
        _stop.Dispose();
        _folder.Delete(recursive: true);
    }

    internal EtcdStoreKind To(string location, long? maxUsedBytes = null)
    {
        var socket = Path.Combine(_folder.FullName, $"{_serving.Count}.sock");
        _serving.Add(ServeAsync(location, socket, maxUsedBytes));
        return new(gateSocket: socket);
    }

    private async Task ServeAsync(string location, string socket, long? maxUsedBytes)
    {
        using var gate = new EtcdGate(location, maxUsedBytes);
        using var server = new UnixSocketServer(socket, backlog: 128);
        await server.ServeAsync(gate.AnswerAsync, maxConnections: 128, _ => { }, _stop.Token);
    }
}
