using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Health.Status;

namespace Strongroom.Simulation.Rules;

/// <summary>Remembers what each backup must contain, and compares the deployment's reports with the files in the region's store.</summary>
internal sealed class BackupRules(Site site)
{
    public const int DamagedLength = 300;

    // docs/operate/backups.md: 30 hours, and one more after a start of the servers.
    private static readonly TimeSpan MaxAge = TimeSpan.FromHours(31);

    private readonly Dictionary<string, Backup> _known = [];

    // The newest complete backup that each machine has reported, and all that once were the newest.
    private readonly Dictionary<Host, Backup> _newest = [];
    private readonly List<string> _complete = [];

    // When the cluster was restored. At that moment, its backup had everything.
    private TimeSpan? _restored;

    /// <param name="Seen">When the backup was first listed, by <see cref="Clock.Passed"/>.</param>
    public sealed record Backup(string Id, TimeSpan Seen, Facts Facts, bool IsFinished = false);

    /// <summary>The last backup that the deployment has reported as complete.</summary>
    public Backup? Last { get; private set; }

    /// <summary>The complete backups of all machines that are still in the region's store, the newest first.</summary>
    public IEnumerable<Backup> Restorable => _complete.Select(id => _known[id]).Where(IsWhole).Reverse();

    public string FileOf(Backup backup) => Path.Combine(site.IsRegionAway ? Site.UnmountedRepository : Site.BackupRepository, $"{backup.Id}.backup");

    public void AddCopy(Backup original, string id) => _known[id] = original with { Id = id };

    /// <summary>Call this when the region's store has lost files.</summary>
    public void ForgetLast()
    {
        Last = null;
        _newest.Clear();
    }

    public void NoteRestore(Backup backup) => (_restored, _newest[site.Here]) = (Clock.Passed, backup);

    /// <param name="possible">All states since the last call.</param>
    public void Follow(Facts possible)
    {
        site.Hosts.ForEach(host => Follow(host, possible));
        BrokenRuleException.ThrowIf(Last is not null && !File.Exists(FileOf(Last)), "the newest complete backup is deleted", $"{Last?.Id}");
    }

    public void Check(DeploymentStatus status) =>
        BrokenRuleException.ThrowIf(
            !status.Backups.Any(backups => backups.IsFailing) && !(Clock.Passed - Last?.Seen < MaxAge || Clock.Passed - _restored < MaxAge),
            "status is ok although no backup arrives",
            Last is null ? "the region's store has no complete backup" : $"the newest complete one is {(Clock.Passed - Last.Seen).TotalDays:0.#} days old"
        );

    private bool IsWhole(Backup backup) => new FileInfo(FileOf(backup)) is { Exists: true, Length: > DamagedLength };

    private void Follow(Host host, Facts possible)
    {
        var record = ApiFile.ReadFrom(host.Layout);
        foreach (var entry in record.Backups)
        {
            var backup = _known.GetValueOrDefault(entry.Backup) ?? new(entry.Backup, Clock.Passed, possible);
            _known[entry.Backup] = backup.IsFinished
                ? backup
                : backup with
                {
                    Facts = backup.Facts.Or(possible),
                    IsFinished = entry.State != BackupState.Creating,
                };
        }

        var newest = (record.Find(site.ClusterId) is { } cluster ? record.BackupsOf(cluster) : [])
            .Where(entry => entry is { State: BackupState.Ready, Position: not { UnusableKeys: > 0 } })
            .Select(entry => _known[entry.Backup])
            .LastOrDefault(backup => IsWhole(backup) && BackupFile.Read(FileOf(backup)).HasKms);
        if (newest is null)
        {
            return;
        }

        var before = _newest.GetValueOrDefault(host, newest);
        BrokenRuleException.ThrowIf(
            newest.Seen < before.Seen && !newest.Facts.States.Keys.SequenceEqual(before.Facts.States.Keys),
            "an older backup counts as the newest",
            $"{newest.Id} instead of {before.Id}"
        );
        _newest[host] = newest.Seen < before.Seen ? before : newest;
        _complete.AddRange(_complete.Contains(newest.Id) ? [] : [newest.Id]);
        Last = newest.Seen < Last?.Seen ? Last : newest;
    }
}
