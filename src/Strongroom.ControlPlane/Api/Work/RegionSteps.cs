using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Strongroom.ControlPlane.Api.Hsms;
using Strongroom.ControlPlane.Api.Records;

namespace Strongroom.ControlPlane.Api.Work;

/// <summary>Moves backups to their region's store, and adds the backups that other deployments have put there to the API's records.</summary>
/// <param name="records">The API's records.</param>
/// <param name="fleet">Moves and finds the backups.</param>
/// <param name="account">The account that owns backups of other deployments.</param>
/// <param name="time">The clock.</param>
/// <param name="log">Receives why a backup can't be used.</param>
internal sealed class RegionSteps(ApiFile records, IHsmFleet fleet, string account, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<string, long> _looked = new(StringComparer.Ordinal);

    /// <summary>The next step of a region; null if there is none.</summary>
    public Func<CancellationToken, Task>? Next(string region) =>
        _looked.TryGetValue(region, out var when) && time.GetElapsedTime(when) < Interval ? null : cancel => StoreAsync(region, cancel);

    /// <summary>Makes the region's next step due now, for example because the region has a new backup.</summary>
    public void Hurry(string region) => _looked.TryRemove(region, out _);

    private async Task StoreAsync(string region, CancellationToken cancel)
    {
        _looked[region] = time.GetTimestamp();
        RegionSight sight;
        try
        {
            sight = await fleet.StoreAsync(region, [.. records.Current.Backups.Where(backup => backup.Region == region)], cancel).ConfigureAwait(false);
        }
        catch
        {
            Hurry(region);
            throw;
        }

        if (sight.Found.Length > 0 || sight.Gone.Length > 0)
        {
            var found = sight.Found.Select(backup =>
                backup with
                {
                    Account = account,
                    Region = region,
                    State = BackupState.Ready,
                    Deletion = null,
                    IsForeign = true,
                    Policy = null,
                    PolicyIds = null,
                }
            );
            records.Change(record =>
                record with
                {
                    Backups =
                    [
                        .. record.Backups.Where(backup => !sight.Gone.Contains(backup.Backup)),
                        .. found.Where(backup => record.Backups.All(known => known.Backup != backup.Backup)),
                    ],
                }
            );
        }

        if (sight.Unreadable.Length > 0)
        {
            log.StepFailed(region, sight.Unreadable);
        }
    }
}
