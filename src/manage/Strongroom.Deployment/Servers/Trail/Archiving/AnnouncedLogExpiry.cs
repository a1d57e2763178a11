using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Servers.Trail.Archiving;

/// <summary>
/// Deletes the old logs that a deployment may not delete itself. Only the deployment knows its retention, so nothing goes without its notice. A thief can
/// forge a notice, but can't change the repository's dates.
/// </summary>
/// <param name="keptDays">No part that is younger is deleted.</param>
public sealed class AnnouncedLogExpiry(RegionRecord repository, int keptDays, IProgress<ProgressReport> progress, TimeProvider time)
{
    private readonly TimeSpan _minAge = keptDays is >= 1 and <= 36500
        ? TimeSpan.FromDays(keptDays)
        : throw new RefusalException($"Logs can be kept for 1 to 36500 days, not for {keptDays}.");

    /// <returns>The number of logs for which the repository has refused a deletion. Object locks don't count.</returns>
    public async Task<int> RunAsync(bool isDryRun, CancellationToken cancel)
    {
        try
        {
            var refused = 0;
            var notices = await LogNotice.ListAsync(repository, cancel);
            foreach (var ofLog in notices.GroupBy(notice => (notice.Cluster, notice.Source)))
            {
                LogNotice[] oldestFirst = [.. ofLog.OrderBy(notice => notice.Part, StringComparer.Ordinal)];
                var isHandled = await TryExpireAsync(oldestFirst, isDryRun, cancel);
                refused += isHandled ? 0 : 1;
            }

            return refused;
        }
        catch (IOException failed)
        {
            throw new RefusalException($"The backup repository can't be used: {failed.Message}", inner: failed);
        }
    }

    // Returns false if the credentials may not delete a file. An object lock does not count as a failure.
    private async Task<bool> TryExpireAsync(LogNotice[] notices, bool isDryRun, CancellationToken cancel)
    {
        var (cluster, name, lastPart) = notices[^1];
        var logs = new LogRepository(repository, regionKey: [], cluster);
        var repositoryTime = await logs.ReadClockAsync(cancel);

        // Use the earlier clock, so that a part is deleted only if it is old enough by both.
        var now = repositoryTime < time.GetUtcNow() ? repositoryTime : time.GetUtcNow();
        var source = await ExpiringSource.ListAsync(logs, name, cancel);
        bool IsAnnounced(string part) => string.CompareOrdinal(part, lastPart) <= 0;
        var announced = await source.FindExpiredAsync((part, _) => IsAnnounced(part), cancel);
        var due = await source.FindExpiredAsync((part, end) => IsAnnounced(part) && now - end >= _minAge, cancel);
        var keepsYoungParts = due.Count < announced.Count;
        if (keepsYoungParts)
        {
            progress.Warning(
                $"Parts of the log {name} are announced as expired, "
                    + $"but stay until they are {Plural.Of(keptDays, "day")} old. "
                    + "If the retention is shorter, set --keep-log-days. If not, a machine may be compromised."
            );
        }

        try
        {
            if (due is [.., var newest])
            {
                await (isDryRun ? Task.CompletedTask : source.DeleteAsync(due, cancel));
                progress.Line($"The log {name} {(isDryRun ? "would be" : "is")} deleted up to {newest}.");
            }

            // Keep the newest notice until all parts that it announces are deleted.
            var fulfilled = keepsYoungParts ? notices[..^1] : notices;
            foreach (var notice in isDryRun ? [] : fulfilled)
            {
                await notice.DeleteAsync(repository, cancel);
            }

            return true;
        }
        catch (DeletionRefusedException refusal)
        {
            progress.Line(
                refusal.IsLocked
                    ? $"A file of the log {name} stays until its object lock ends."
                    : $"A file of the log {name} stays: {refusal.Message.TrimEnd('.')}."
            );
            return refusal.IsLocked;
        }
    }
}
