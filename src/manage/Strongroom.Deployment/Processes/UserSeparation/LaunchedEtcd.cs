using Microsoft.Extensions.Logging;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Processes.UserSeparation;

/// <summary>The stand-in for a member of etcd that runs as <see cref="EtcdUser"/>. It runs as DIR's owner, and shares the files that etcd's options name.</summary>
public static class LaunchedEtcd
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>Copies etcd's output until etcd has ended.</summary>
    /// <returns>Whether etcd has ended with the exit code 0, as it does when its member was removed.</returns>
    public static async Task<bool> RunAsync(Layout layout, string[] arguments, Stream output, ILogger log, CancellationToken stop)
    {
        // Retry a failed start instead of ending, because a member that keeps ending counts as damaged and is replaced.
        var failures = new RepeatFilter(log.LaunchFailed);
        while (!stop.IsCancellationRequested)
        {
            try
            {
                return await LaunchAsync(layout, arguments, output, log, stop);
            }
            catch (Exception failed) when (failed is RefusalException or IOException or UnauthorizedAccessException)
            {
                failures.Report(failed.Message);
            }

            await Background.PauseAsync(Interval, TimeProvider.System, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return false;
    }

    internal static string FindDataFolder(string[] arguments) =>
        ListOptionValues("--data-dir", arguments).FirstOrDefault() ?? throw new ArgumentException("etcd needs the option --data-dir.");

    /// <summary>Shares files repeatedly while etcd runs, and once more after its end. A failure does not stop etcd.</summary>
    internal static async Task KeepSharedAsync(Action share, TimeSpan interval, Task etcd, ILogger log)
    {
        var failures = new RepeatFilter(log.NotShared);
        bool hasEnded;
        do
        {
            hasEnded = await Task.WhenAny(etcd, Task.Delay(interval, CancellationToken.None)) == etcd;
            try
            {
                share();
            }
            catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
            {
                failures.Report(failed.Message);
            }
        } while (!hasEnded);
    }

    /// <summary>Warns if a service's member of etcd runs as DIR's owner, or waits for its unit.</summary>
    internal static IEnumerable<Finding> Check(Layout layout, bool isMemberRunning)
    {
        if (ServiceUnit.FindRunning(layout) is null || MemberProgram.ListWanted(layout, DeploymentFile.Read(layout)).FirstOrDefault() is not { } member)
        {
            return [];
        }

        using var process = member.Find();
        if (process is null)
        {
            return [];
        }

        if (!ChildProgram.IsEtcdStandIn(process))
        {
            var step = EtcdFolders.FindObstacle(layout) ?? $"Use the units of the packages, which set {EtcdUser.Variable}";
            const string Text = "etcd runs as the HSMs' user, so a fault in etcd can expose the HSMs' files";
            return [new(FindingKind.HostAdvice, "etcd", Text, $"{step}, and restart the service.")];
        }

        return CheckUnit(layout, UnixUser.FindListeningOn(LauncherUnit.OfEtcd(layout).SocketPath), isMemberRunning);
    }

    /// <param name="listener">The user who listens on the unit's socket. Null if nobody does.</param>
    internal static IEnumerable<Finding> CheckUnit(Layout layout, uint? listener, bool isMemberRunning)
    {
        var unit = LauncherUnit.OfEtcd(layout);
        if (listener is null)
        {
            return [new(FindingKind.HostAdvice, "etcd", $"{unit.Title} does not run", $"As root, run:\n{unit.StartCommand(layout)}")];
        }

        // If the unit runs but etcd does not, the checks of the machines already report that.
        return isMemberRunning ? [Finding.Passed("etcd runs as another user than the HSMs")] : [];
    }

    private static async Task<bool> LaunchAsync(Layout layout, string[] arguments, Stream output, ILogger log, CancellationToken stop)
    {
        if (EtcdUser.Find(layout) is not { } user)
        {
            var remedy = EtcdFolders.FindObstacle(layout) ?? $"Set {EtcdUser.Variable}";
            throw new RefusalException($"{remedy}, and restart the service.");
        }

        var folders = new EtcdFolders(layout, user);
        folders.ShareSockets();
        var running = LaunchedProgram.RunAsync(layout, LauncherUnit.OfEtcd(layout), LauncherUnit.EtcdPart, Prepare, output, stop);
        await KeepSharedAsync(ShareCertificates, Interval, running, log);
        return await running;

        // Called once the launcher answers. Sharing the files earlier would be useless, because the start of etcd's
        // unit gives them all back to DIR's owner.
        KeyValuePair<string, string>[] Prepare()
        {
            folders.ShareData(FindDataFolder(arguments));
            ShareCertificates();
            return [LaunchedProgram.ToArgumentsVariable(arguments)];
        }

        void ShareCertificates()
        {
            foreach (var file in ListOptionValues("-file", arguments).Distinct())
            {
                folders.AllowReading(file);
            }
        }
    }

    // Returns the values of all options whose names end with optionEnding. Accepts "--name=value" and "--name value".
    private static IEnumerable<string> ListOptionValues(string optionEnding, string[] arguments)
    {
        string[] words = [.. arguments.SelectMany(argument => argument.StartsWith('-') ? argument.Split('=', 2) : [argument])];
        bool IsWanted(string word) => word.StartsWith('-') && word.EndsWith(optionEnding, StringComparison.Ordinal);
        return words.Where((_, index) => index > 0 && IsWanted(words[index - 1]));
    }
}
