using System.Diagnostics;
using System.Security.Cryptography;
using Strongroom.Aws.Identities;

namespace Strongroom.Aws.Records;

/// <summary>
/// The facts that belong to the whole deployment, such as users, tokens and the endpoint's CA. They are records in the KMS's store. Each machine has a copy in
/// a file, which all its processes read. Without a KMS, that file is the only copy. Thread-safe.
/// </summary>
/// <param name="folder">Has the file and its key. The first change creates it.</param>
public sealed class DeploymentRecords(string folder)
{
    public const string FileName = RecordFile.Name;

    // Limits how often the file is checked if there are thousands of requests in a second.
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(10);

    // After this time no other process uses the old records any more. The clock that they read may also be up to 10 ms late.
    private static readonly TimeSpan SeenWithin = 3 * Interval;

    private static readonly TimeSpan CommitWithin = TimeSpan.FromMinutes(1);

    private readonly RecordFile _file = new(folder);

    // Guards _file, and the writing of _last. Readers of _last need no lock, because it is replaced as a whole.
    private readonly Lock _lock = new();
    private volatile Snapshot? _last;

    private sealed record Snapshot(LocalRecords Local, RecordSet Current, long At);

    public string Folder => folder;

    /// <summary>Null if no KMS can be reached from this process.</summary>
    public IRecordKeeper? Keeper { get; set; }

    /// <summary>Whether a KMS has the records. Then a missing file is a lost copy, and not a new deployment.</summary>
    public Func<bool> HasKms { get; init; } = () => false;

    /// <summary>Identifies this machine in records. It is derived from the machine's root.key, so a restored backup keeps it.</summary>
    public string Machine
    {
        get
        {
            using var root = _file.OpenRoot();
            return root.Id;
        }
    }

    /// <exception cref="IdentityException">The file can't be read, or was changed.</exception>
    public LocalRecords Local => RecentSnapshot.Local;

    private LocalRecords RecordsIfNoFile => HasKms() ? LocalRecords.Lost : LocalRecords.Empty;

    private Snapshot RecentSnapshot => _last is { } last && Environment.TickCount64 - last.At < Interval.TotalMilliseconds ? last : Reread();

    /// <summary>Returns the records as this machine knows them. Before a server authenticates with them, it must call <see cref="FollowAsync"/>.</summary>
    /// <exception cref="IdentityException">The file can't be read, or was changed.</exception>
    public RecordSet Read() => RecentSnapshot.Current;

    /// <inheritdoc cref="IRecordKeeper.FollowAsync"/>
    public ValueTask FollowAsync(bool needsKms, CancellationToken cancel) => Keeper?.FollowAsync(needsKms, cancel) ?? ValueTask.CompletedTask;

    /// <summary>Returns the records with all changes that any machine has made.</summary>
    /// <exception cref="IdentityException">There are several machines, and this one can't read the current records.</exception>
    public RecordSet ReadNewest()
    {
        TryRefreshFromKms();
        return Reread().Current;
    }

    /// <summary>Changes the records. When this returns, the change is durable, and every server uses it within a second.</summary>
    /// <param name="change">May run several times, each time with newer records.</param>
    /// <exception cref="IdentityException">The change was not committed, or it is not known whether it was.</exception>
    public RecordSet Change(Func<RecordSet, RecordSet> change)
    {
        var began = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(began) < CommitWithin)
        {
            var isKmsServing = TryRefreshFromKms();
            var changed = isKmsServing ? TryCommit(change) : TryChangeLocally(change);
            if (changed is not null)
            {
                Thread.Sleep(SeenWithin); // Until then, other processes may still use the old records.
                return changed;
            }

            Thread.Sleep(RandomNumberGenerator.GetInt32(20)); // Random, so that competing writers don't collide again.
        }

        throw new IdentityException("Nothing was changed: for a minute, other changes of the shared records came first. Repeat the command.");
    }

    /// <summary>Like <see cref="Change"/>, but does not ask the KMS if the change has no effect on this machine's copy.</summary>
    internal void ChangeIfNeeded(Func<RecordSet, RecordSet> change)
    {
        var before = Read();
        if (before.WritesTo(change(before)) is not [])
        {
            Change(change);
        }
    }

    /// <summary>Makes the next read look at the file. Call it after the folder was replaced.</summary>
    public void Invalidate()
    {
        lock (_lock)
        {
            _last = null;
        }
    }

    public LocalRecords? TryReadLocal()
    {
        try
        {
            return Local;
        }
        catch (IdentityException)
        {
            return null;
        }
    }

    /// <summary>Changes only this machine's file. This is for the <see cref="IRecordKeeper"/>.</summary>
    /// <param name="change">Gets the newest content. If it returns equal content, an existing file is not written.</param>
    public LocalRecords Update(Func<LocalRecords, LocalRecords> change)
    {
        using var held = _file.Lock();
        lock (_lock)
        {
            var before = _file.Read() ?? RecordsIfNoFile;
            var after = change(before);
            if (after != before)
            {
                _file.Write(after with { Version = before.Version + 1 });
            }

            return Reread().Local;
        }
    }

    /// <summary>Renames the file if it can't be read, so that the KMS can write a new copy.</summary>
    public void SetAsideIfDamaged()
    {
        using var held = _file.Lock();
        lock (_lock)
        {
            _ = Machine; // Throws if this machine's key can't be read. A new file would not help then.
            try
            {
                _file.Read();
            }
            catch (IdentityException)
            {
                _file.SetAside();
            }
        }
    }

    private Snapshot Reread()
    {
        lock (_lock)
        {
            var now = Environment.TickCount64;
            var local = _file.Read() ?? RecordsIfNoFile;
            var current = _last is { } last && ReferenceEquals(last.Local, local) ? last.Current : local.WithQueue();
            return _last = new Snapshot(local, current, now);
        }
    }

    // Sends an empty commit, so that the KMS updates this machine's copy. Returns whether the commit succeeded.
    // If other machines share the records, a failure with a cause throws instead, because the copy may be stale.
    private bool TryRefreshFromKms()
    {
        var answer = Reread().Local.Home == RecordHome.File ? new CommitAnswer(CommitOutcome.Away) : CommitThroughKms(version: 0, writes: []);
        if (answer is { Outcome: not CommitOutcome.Committed, Cause.Length: > 0 })
        {
            RequireSingleMachine(answer.Cause);
        }

        return answer.Outcome == CommitOutcome.Committed;
    }

    private void RequireSingleMachine(string cause)
    {
        if (Reread().Local is { Home: RecordHome.SharedKms } local)
        {
            var problem = local.Committed.Folders.Any()
                ? "The cluster has several machines, and this one can't use their common records"
                : "This machine has no copy of the shared records yet";
            throw new IdentityException($"{problem}: {cause.TrimEnd('.')}. Nothing was changed. Use another machine, or run: strongroom status");
        }
    }

    private CommitAnswer CommitThroughKms(long version, RecordWrite[] writes) =>
        Keeper is { } keeper
            ? keeper.CommitAsync(version, writes, CancellationToken.None).GetAwaiter().GetResult()
            : new(CommitOutcome.Away, "its KMS server does not run");

    // Returns null if the change must be tried again.
    private RecordSet? TryCommit(Func<RecordSet, RecordSet> change)
    {
        var (local, before, _) = Reread();
        var writes = before.WritesTo(change(before));
        var answer = writes is [] ? new CommitAnswer(CommitOutcome.Committed) : CommitThroughKms(local.Version, writes);
        if (answer.Outcome == CommitOutcome.Away)
        {
            RequireSingleMachine(answer.Cause);
        }

        return answer.Outcome switch
        {
            CommitOutcome.Committed => Reread().Current,
            CommitOutcome.Away => TryChangeLocally(change),
            CommitOutcome.Failed when answer.IsRefused => throw IdentityException.Denied(answer.Cause),
            CommitOutcome.Failed => throw new IdentityException(answer.Cause),
            _ => null,
        };
    }

    // Used while no KMS serves. Changes the file directly, or queues the change for the KMS.
    // Returns null, and changes nothing, if other machines now share the KMS.
    private RecordSet? TryChangeLocally(Func<RecordSet, RecordSet> change)
    {
        var changed = Update(local =>
        {
            var before = local.WithQueue();
            var after = local.Home == RecordHome.SharedKms ? before : change(before);
            var writes = before.WritesTo(after);
            if (writes is [])
            {
                return local;
            }

            if (local.Home == RecordHome.File)
            {
                return local with { Committed = after };
            }

            if (RightsGain.NeedsApproval(before) && RightsGain.Describe(before, writes) is not null)
            {
                throw new IdentityException(
                    "Nothing was changed: admins must approve new credentials and rights (setting approve-rights), and the KMS does not serve. Until it does, rights can only be withdrawn. Run: strongroom status"
                );
            }

            return local with
            {
                Queue = [.. local.Queue, QueuedChange.Of(before, writes)],
            };
        });
        return changed.Home == RecordHome.SharedKms ? null : Read();
    }
}
