using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Servers.Endpoint.Changing;

/// <summary>Waits until the endpoint serves, and reports its address. The endpoint serves before the HSMs do.</summary>
public static class EndpointStart
{
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(60);

    public static async Task WaitAsync(Layout layout, IProgress<ProgressReport> progress, TimeProvider time, CancellationToken cancel)
    {
        for (var poll = new PollTimer(Within, time); ; await poll.PauseAsync(cancel))
        {
            switch (await new StatusReader(layout, time).ReadEndpointAsync(cancel))
            {
                case null: // The deployment has no endpoint.
                    return;

                case { IsServing: true } endpoint:
                    progress.Done($"AWS's clients reach it at {endpoint.Url}, region {endpoint.Region}");
                    return;

                case { Cause: not "", IsAwaitingCertificate: false } endpoint:
                    progress.Warning($"AWS's clients can't reach {endpoint.Url}: {endpoint.Cause}");
                    return;

                case { } endpoint when poll.IsOver:
                    progress.Warning($"{endpoint.Url} is not served yet. `strongroom logs` may say why.");
                    return;
            }
        }
    }
}
