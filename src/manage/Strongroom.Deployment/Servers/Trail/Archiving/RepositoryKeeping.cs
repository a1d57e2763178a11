using Strongroom.Deployment.Health.Findings;

namespace Strongroom.Deployment.Servers.Trail.Archiving;

/// <summary>Expires the logs of this machine's clusters in their repositories, and watches the space there. One loop runs it.</summary>
internal sealed class RepositoryKeeping(Layout layout, TimeProvider time)
{
    // A new machine has seen no jump of its clock, so it can't know that the clock is wrong. Its settings can also be those of an old backup.
    private static readonly TimeSpan MinMachineAge = TimeSpan.FromDays(7);

    private volatile ReportedFinding[] _forecasts = [];

    /// <summary>The repositories that will soon be full. Any thread can read it.</summary>
    public ReportedFinding[] Forecasts => _forecasts;

    public async Task RunAsync(CancellationToken cancel)
    {
        var passed = PassedTime.Read(layout.TimeFile);
        List<(LogRepository Store, double Growth)> measured = [];
        foreach (var cluster in DeploymentFile.Read(layout).Clusters)
        {
            if (LogRepository.FindFor(layout, cluster) is { } repository && new TrailRetention(layout).FindInRepository(cluster.Cluster) is { } ages)
            {
                var expiry = new LogExpiry(repository, (date, age) => time.GetUtcNow() - date >= age && HasPassed(passed, date, age));
                measured.Add((repository, await expiry.RunAsync(ages.Trail, ages.Audit, cancel)));
            }
        }

        var byLocation = measured.GroupBy(entry => entry.Store.Record.Store);
        var forecasts = byLocation.Select(group => FindRiskOfFullDisk(group.First().Store, group.Sum(entry => entry.Growth)));
        _forecasts = [.. forecasts.OfType<ReportedFinding>()];
    }

    // Whether age has passed since date by this machine's own count of time, which does not rely on the system clock.
    // The count begins at Jumps[0], and is trusted only after it has run for MinMachineAge.
    internal static bool HasPassed(TimeRecord? passed, DateTimeOffset date, TimeSpan age) =>
        passed is not null && passed.Counted - passed.Jumps[0].At >= MinMachineAge && passed.IsOver(date + age, age);

    private static ReportedFinding? FindRiskOfFullDisk(LogRepository repository, double growth)
    {
        if (repository.FreeBytes is not { } free || LogForecast.FindDaysUntilFull(free, growth) is not { } days)
        {
            return null;
        }

        var store = repository.Record.Store;
        var text = $"at the present rate, the logs fill the backup repository {store} {LogForecast.Describe(days)}";
        return new(FindingKind.RecordsAtRisk.Code, store, text);
    }
}
