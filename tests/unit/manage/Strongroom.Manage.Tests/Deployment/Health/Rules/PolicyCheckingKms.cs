using System.Net.Sockets;
using System.Text.Json;
using Strongroom.Files;
using Strongroom.Kms.Maintenance;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

/// <summary>The maintenance socket of a KMS. A check of the policies finds the seeded key "arn" and an idle statement.</summary>
internal sealed class PolicyCheckingKms : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly UnixSocketServer _socket;
    private readonly Task _serving;

    public PolicyCheckingKms(string path)
    {
        _socket = new(path, backlog: 4);
        _serving = _socket.ServeAsync(AnswerAsync, 4, _ => { }, _stop.Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _serving;
        _socket.Dispose();
        _stop.Dispose();
    }

    private static async Task AnswerAsync(Socket connection, CancellationToken stop)
    {
        await using var stream = new NetworkStream(connection);
        var request = await JsonSerializer.DeserializeAsync<MaintenanceRequest>(stream, cancellationToken: stop);
        var empty = new MaintenanceReport(null, null, [], false, [], new());
        var report = request!.ChecksPolicies ? empty with { SeededKeys = ["arn"], IdleStatements = ["idle"] } : empty;
        await JsonSerializer.SerializeAsync(stream, report, cancellationToken: stop);
    }
}
