using System.Net.Sockets;
using System.Text.Json;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Files;
using Strongroom.Kms.Maintenance;

namespace Strongroom.Manage.Tests.Deployment.Machines;

/// <summary>Gives a machine the KMS server kms-a, and answers on its maintenance socket.</summary>
internal sealed class ReportingKms : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Func<MaintenanceReport> _next;
    private readonly UnixSocketServer _socket;
    private readonly Task _serving;

    public ReportingKms(Layout layout, Func<MaintenanceReport> next)
    {
        WriteRecord(layout, MachineFolder.ClusterName);
        _next = next;
        _socket = new(layout.KmsSocket, backlog: 16);
        _serving = _socket.ServeAsync(AnswerAsync, 16, _ => { }, _stop.Token);
    }

    public static MaintenanceReport Empty => new(null, null, [], false, [], new());

    public static void WriteRecord(Layout layout, string cluster)
    {
        var files = new KmsFiles(layout);
        Directory.CreateDirectory(files.Folder);
        files.Write(new KmsRecord(KmsRecord.CurrentFormat, cluster, "kms-a"));
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _serving;
        _socket.Dispose();
        _stop.Dispose();
    }

    private async Task AnswerAsync(Socket connection, CancellationToken stop)
    {
        await using var stream = new NetworkStream(connection);
        await stream.CopyToAsync(Stream.Null, stop);
        await JsonSerializer.SerializeAsync(stream, _next(), cancellationToken: stop);
    }
}
