using Microsoft.Extensions.Logging;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Processes;
using Strongroom.Files;
using Strongroom.WebConsole;

namespace Strongroom.ServiceHost.Control;

/// <summary>Updates the <see cref="SharedSettings"/>, and puts new values into effect.</summary>
internal sealed class SettingFollower(Layout layout, ControlService.AskServers askServers, ILogger log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly SharedSettings _settings = new(layout, new SharedConsole(layout)) { Settled = new() };

    // Each failure is logged once, for as long as it lasts.
    private string[] _failures = [];

    public Task RunAsync(CancellationToken stop) => Background.RepeatAfterPauseAsync(Interval, TimeProvider.System, FollowAsync, stop);

    private async Task FollowAsync(CancellationToken cancel)
    {
        var failures = new List<string>();
        try
        {
            var kms = await askServers(SupervisorVerb.ReportKms, cancel);
            var (written, causes) = _settings.Update(withKms: kms is [{ State: ChildState.Running }]);
            failures.AddRange(causes);
            if (written.Any(setting => setting is KmsSetting))
            {
                await askServers(SupervisorVerb.RestartKms, cancel);
            }

            var applying = written.Select(setting =>
            {
                log.SettingFollowed(setting.Title);
                return setting.ApplyAsync(cancel);
            });
            await Task.WhenAll(applying);
        }
        catch (Exception failed) when (failed is RefusalException or IdentityException or IOException or UnauthorizedAccessException)
        {
            failures.Add(failed.Message);
        }

        foreach (var failure in failures.Except(_failures))
        {
            log.SettingNotShared(failure);
        }

        _failures = [.. failures];
    }
}
