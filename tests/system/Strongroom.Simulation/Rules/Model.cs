using Strongroom.Audit;

namespace Strongroom.Simulation.Rules;

/// <summary>The reference model. It knows only what was acknowledged and which faults have happened.</summary>
internal sealed class Model
{
    public const string Cluster = "cluster",
        Kms = "kms",
        Iam = "iam",
        Host = "host";
    public const string Present = "present",
        Enabled = "Enabled",
        Disabled = "Disabled";

    private readonly HashSet<string> _nonces = [];
    private int _names;

    public Facts Facts { get; set; } = Facts.None;

    /// <summary>The acknowledged acts that complete evidence must show, with the earliest date at which each can be logged.</summary>
    public List<(AuditOperation Operation, DateTimeOffset Date)> Logged { get; } = [];

    /// <summary>Whether a fault of the present step may have destroyed a part of an audit log.</summary>
    public bool MayLackLogs { get; set; }

    /// <summary>Whether the manual says that programs must log in again, or need another address, because of the present step.</summary>
    public bool MustRestartPrograms { get; set; }

    /// <summary>Evidence of a period that begins at this date or later must be complete. Null: no fault has affected a log.</summary>
    public DateTimeOffset? LogsAreWholeSince { get; private set; }

    /// <summary>When the waiting period of each scheduled KMS key and destroyed KMIP object began, by <see cref="Clock.Passed"/>.</summary>
    public Dictionary<string, TimeSpan> Scheduled { get; } = [];

    /// <summary>KMS keys that were deleted. Older records can list them again, but the HSMs may refuse to cancel their deletion.</summary>
    public HashSet<string> Deleted { get; } = [];

    /// <summary>HSMs that nobody unseals for now.</summary>
    public HashSet<string> LeftSealed { get; } = [];

    /// <summary>HSMs that may never serve again, for example because their removal has begun.</summary>
    public HashSet<string> Expendable { get; } = [];

    public HashSet<string> Removed { get; } = [];

    /// <summary>The epoch of the cluster key at the last check.</summary>
    public ulong Epoch { get; set; }

    public void ExcuseLogsUntil(DateTimeOffset date) => LogsAreWholeSince = LogsAreWholeSince > date ? LogsAreWholeSince : date;

    public string NewName(string kind) => $"{kind}{++_names}";

    public bool Is(string subject, string state) => Facts[subject].SetEquals([state]);

    public void Set(string subject, string state) => Facts = Facts.With(subject, state);

    /// <summary>Checks a state that was observed. From then on, no other state is possible.</summary>
    public void See(string subject, string state)
    {
        BrokenRuleException.ThrowIf(
            !Facts[subject].Contains(state),
            Is(subject, Facts.Absent) ? "something exists that was deleted or never allowed" : "an acknowledged change is lost",
            $"{subject} is {state}, not {string.Join(" or ", Facts[subject].Select(one => one.Length > 30 ? "usable" : one))}"
        );
        Set(subject, state);
    }

    /// <summary>Checks a complete list of the names below a path.</summary>
    public void SeeAll(string path, IReadOnlyDictionary<string, string> states)
    {
        foreach (var name in Facts.In(path).Select(subject => Path.GetFileName(subject)).Union(states.Keys))
        {
            See($"{path}/{name}", states.GetValueOrDefault(name, Facts.Absent));
        }
    }

    /// <summary>Checks a subject whose state can be tried but not read, such as a password or a ciphertext.</summary>
    public async Task TryAsync(string subject, Func<string, Task<bool>> works)
    {
        var working = Facts.Absent;
        foreach (var state in Facts[subject].Remove(Facts.Absent))
        {
            working = working == Facts.Absent && await works(state) ? state : working;
        }

        See(subject, working);
    }

    /// <summary>Keeps the first and the newest ciphertext or signature of a key.</summary>
    public void KeepMessage(string key, string message) => Set($"{key}/messages/{(Is($"{key}/messages/first", Facts.Absent) ? "first" : "newest")}", message);

    public void RequireNew(ReadOnlySpan<byte> nonce) =>
        BrokenRuleException.ThrowIf(!_nonces.Add(Convert.ToHexString(nonce)), "a nonce is repeated", Convert.ToHexString(nonce));
}
