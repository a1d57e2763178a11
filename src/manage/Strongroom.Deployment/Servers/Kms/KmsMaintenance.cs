using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Kms.Maintenance;

namespace Strongroom.Deployment.Servers.Kms;

/// <summary>Sends requests to this machine's KMS server. If the servers do not run, it starts them.</summary>
public sealed class KmsMaintenance(Layout layout, TimeProvider time)
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(60);

    /// <exception cref="RefusalException">The servers do not answer, or could not carry out the request.</exception>
    public async Task<MaintenanceReport> AskAsync(MaintenanceRequest request, CancellationToken cancel)
    {
        var isStarted = false;
        for (var poll = new PollTimer(AnswerWithin, time); !poll.IsOver; await poll.PauseAsync(cancel))
        {
            var report = await MaintenanceSocket.AskAsync(layout.KmsSocket, request, cancel);
            if (report?.Failure is { } cause)
            {
                throw new RefusalException($"The KMS server has failed: {cause}", OwnCommand.In(layout, "status"));
            }

            if (report is not null)
            {
                return report;
            }

            if (!isStarted)
            {
                await new SupervisorControl(layout, time).StartAsync(cancel);
                isStarted = true;
            }
        }

        throw new RefusalException("The servers of this machine do not answer.", OwnCommand.In(layout, "up"));
    }

    public Task<MaintenanceReport> ReadAsync(CancellationToken cancel) => AskAsync(new(), cancel);
}
