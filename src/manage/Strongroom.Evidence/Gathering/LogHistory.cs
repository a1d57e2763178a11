using Strongroom.Audit.Reading;
using Strongroom.Audit.Records;

namespace Strongroom.Evidence.Gathering;

/// <summary>The signed entries that evidence needs. It reads each log once, and keeps no uses of keys, so a log can be larger than the memory.</summary>
internal sealed class LogHistory
{
    private const ulong SessionBit = 1UL << 62; // of the handle of a session object

    private const int KmsServerRole = 5;

    // Threads read the clock before their events get a number. So the times of neighbouring events can be slightly out of order.
    private static readonly TimeSpan MinClockStep = TimeSpan.FromSeconds(5);

    private readonly List<(Topic Topic, AuditEntry Entry)> _entries = [];
    private readonly Dictionary<ulong, AuditEntry> _creations = [];

    public LogHistory(IReadOnlyList<CopiedLog> logs, Period period)
    {
        Logs = logs;
        Period = period;
        foreach (var log in logs)
        {
            Read(log);
        }
    }

    public IReadOnlyList<CopiedLog> Logs { get; }

    public Period Period { get; }

    /// <summary>The oldest signed entry of each HSM.</summary>
    public Dictionary<string, AuditEntry> FirstEntries { get; } = [];

    /// <summary>The newest signed entry of each HSM.</summary>
    public Dictionary<string, AuditEntry> LastEntries { get; } = [];

    /// <summary>The outline of each log, except those of restore tests.</summary>
    public Dictionary<string, LogOutline> Outlines { get; } = [];

    /// <summary>Why copies of logs could not be read. Null if all could.</summary>
    public string? UnreadCopies { get; init; }

    /// <summary>The retention of earlier entries has ended. Null if there is no limit.</summary>
    public DateTimeOffset? ExpiredBefore { get; init; }

    /// <summary>The sections add the periods that the audit logs or the trails do not cover.</summary>
    public List<LogGap> Uncovered { get; } = [];

    /// <summary>The names of the KMS servers that have used the cluster in the period.</summary>
    public HashSet<string> KmsServers { get; } = [];

    /// <summary>The <see cref="ReaderReceipt"/> of each answer that a machine has sent through the endpoint.</summary>
    public HashSet<string> Receipts { get; } = [];

    /// <summary>The restores in the logs of restore tests, in the period.</summary>
    public List<AuditEntry> RestoreTests { get; } = [];

    /// <summary>For each HSM of a restore test, the first successful use of a cluster key and of a KMS key.</summary>
    public Dictionary<(string Hsm, bool IsKms), AuditEntry> TestedKeys { get; } = [];

    /// <summary>Neighbouring entries in the period between which an HSM's clock was set back.</summary>
    public List<(AuditEntry Before, AuditEntry After)> ClockSteps { get; } = [];

    /// <summary>The number of events in the period that created a session key. Applications can create one for each connection, so they are not kept.</summary>
    public long SessionKeys { get; private set; }

    /// <summary>Returns the entries of a topic in the period, oldest first.</summary>
    public IEnumerable<AuditEntry> InPeriod(Topic topic) => AllEntriesOf(topic).Where(entry => Period.Contains(entry.Event.Time));

    /// <summary>Returns the entries of a topic, oldest first. For HSMs, users, rules and backups this includes entries outside the period.</summary>
    public IEnumerable<AuditEntry> AllEntriesOf(Topic topic) =>
        _entries.Where(row => row.Topic == topic).Select(row => row.Entry).OrderBy(entry => entry.Event.Time);

    /// <summary>Returns the creation of a key's material, then each copy. Empty if the creation is not logged.</summary>
    public IReadOnlyList<AuditEntry> OriginOf(ulong key)
    {
        // Follow the copies back to the creation. The limit on the steps prevents an endless loop if they form a cycle.
        var steps = new List<AuditEntry>();
        while (_creations.TryGetValue(key, out var entry) && steps.Count < _creations.Count)
        {
            steps.Insert(0, entry);
            if (entry.Event is not { Operation: AuditOperation.CopyObject, SecondKey: { } source })
            {
                return steps;
            }

            key = source;
        }

        return [];
    }

    private static ulong? CreatedKey(EventRecord e) => e.Operation == AuditOperation.EncapsulateKey ? e.SecondKey : e.Key;

    private static bool IsKeyUse(EventRecord e) =>
        e is { Result: 0, Operation: AuditOperation.Encrypt or AuditOperation.Sign or AuditOperation.OpenData or AuditOperation.UseKeyToken };

    private void Read(CopiedLog log)
    {
        AuditEntry? previous = null;
        var outline = new LogOutline();
        if (!log.IsRestoreTest)
        {
            Outlines[log.Hsm] = outline;
        }

        foreach (var entry in log.SignedEntries())
        {
            if (previous is null)
            {
                FirstEntries[log.Hsm] = entry;
            }

            if (log.IsRestoreTest)
            {
                AddRestoreTestEntry(log.Hsm, entry);
            }
            else
            {
                outline.Add(entry);
                AddClusterEntry(entry, previous);
            }

            previous = entry;
        }

        if (previous is not null)
        {
            LastEntries[log.Hsm] = previous;
        }
    }

    private void AddRestoreTestEntry(string hsm, AuditEntry entry)
    {
        if (entry.Event.Operation == AuditOperation.RestoreEnd && Period.Contains(entry.Event.Time))
        {
            RestoreTests.Add(entry);
        }
        else if (IsKeyUse(entry.Event))
        {
            TestedKeys.TryAdd((hsm, entry.Subject.Role == KmsServerRole), entry);
        }
    }

    private bool IsClockStepInPeriod(DateTimeOffset before, DateTimeOffset after) =>
        before - after >= MinClockStep && (Period.Contains(after) || Period.Contains(before));

    private void AddClusterEntry(AuditEntry entry, AuditEntry? previous)
    {
        var isInPeriod = Period.Contains(entry.Event.Time);
        if (previous is not null && IsClockStepInPeriod(previous.Event.Time, entry.Event.Time))
        {
            ClockSteps.Add((previous, entry));
        }

        if (isInPeriod && entry.Subject.Role == KmsServerRole)
        {
            KmsServers.Add(entry.Subject.User);
        }

        if (entry.Event is { Operation: AuditOperation.AuditRead, Result: 0, Detail: not "" })
        {
            Receipts.Add(entry.Event.Detail);
        }

        if (ShownEvents.Find(entry.Event.Operation) is { } shown)
        {
            AddIfRelevant(entry, shown.Topic, isInPeriod);
        }
    }

    private void AddIfRelevant(AuditEntry entry, Topic topic, bool isInPeriod)
    {
        var e = entry.Event;
        var key = topic == Topic.KeyCreation ? CreatedKey(e) : e.Key;
        var isSessionKey = (key & SessionBit) > 0;
        var createsKey = topic == Topic.KeyCreation && e.Result == 0;
        if (createsKey && !isSessionKey && key is not null)
        {
            _creations.TryAdd(key.Value, entry);
        }

        // New session keys are only counted. But copies are listed, because a copy can be the first step of an export.
        var isOnlyCounted = createsKey && isSessionKey && e.Operation != AuditOperation.CopyObject;
        if (isOnlyCounted && isInPeriod)
        {
            SessionKeys++;
        }

        var isKept = topic switch
        {
            Topic.Hsms or Topic.Users or Topic.Rules or Topic.Backups => true,
            Topic.FailedLogins => isInPeriod && e.Result != 0,
            Topic.KeyCreation => isInPeriod && createsKey && !isOnlyCounted,
            Topic.KeyChange => isInPeriod && !isSessionKey,
            _ => isInPeriod,
        };
        if (isKept)
        {
            _entries.Add((topic, entry));
        }
    }
}
