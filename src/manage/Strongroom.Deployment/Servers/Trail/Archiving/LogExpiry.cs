using Strongroom.Audit;
using Strongroom.Deployment.Backups.Repositories;

namespace Strongroom.Deployment.Servers.Trail.Archiving;

/// <summary>Deletes a cluster's logs in the repository when their retention ends, also those of other and of lost machines.</summary>
/// <param name="hasPassed">Whether this machine knows that a duration has passed since a date. The repository's clock must agree.</param>
internal sealed class LogExpiry(LogRepository repository, Func<DateTimeOffset, TimeSpan, bool> hasPassed)
{
    /// <param name="auditAge">Null if the audit logs have no time limit.</param>
    /// <returns>The bytes by which the logs grow each day.</returns>
    public async Task<double> RunAsync(TimeSpan trailAge, TimeSpan? auditAge, CancellationToken cancel)
    {
        var now = await repository.ReadClockAsync(cancel);
        var growth = 0.0;
        foreach (var name in await repository.ListSourcesAsync(cancel))
        {
            var source = await ExpiringSource.ListAsync(repository, name, cancel);
            var retention = TrailLink.IsLogId(LogBranch.Parse(name).Log) ? trailAge : auditAge;
            var sizes = source.Sizes;
            var latestTime = sizes.Select(file => file.End).Append(now).Max();
            growth += LogForecast.NetBytesPerDay(sizes, retention, latestTime);
            if (retention is not { } age)
            {
                continue;
            }

            var expired = await source.FindExpiredAsync((_, end) => now - end >= age && hasPassed(end, age), cancel);
            if (expired is [])
            {
                continue;
            }

            try
            {
                await source.DeleteAsync(expired, cancel);
            }
            catch (DeletionRefusedException)
            {
                // The notice lets AnnouncedLogExpiry delete these parts later, with other credentials.
                await new LogNotice(repository.Cluster, name, expired[^1]).WriteAsync(repository.Record, cancel);
            }
        }

        return growth;
    }
}
