namespace Strongroom.Audit;

/// <summary>Selects entries. An entry must match every condition that is not null.</summary>
/// <param name="User">The user who acted, or whom the operation changed.</param>
/// <param name="Key">The handle of a key that was used or created, as the event's first or second key.</param>
/// <param name="Result">CK_RV.</param>
/// <param name="Failures">Whether to select only refused operations.</param>
/// <param name="Until">The end of the time range, which is not included.</param>
public sealed record EntryFilter(
    string? User = null,
    ulong? Key = null,
    AuditOperation? Operation = null,
    uint? Result = null,
    bool Failures = false,
    DateTimeOffset? From = null,
    DateTimeOffset? Until = null
)
{
    private readonly string? _labelInDetail;

    /// <summary>Handles of keys. The entry must have used or created at least one of them, as its first or second key.</summary>
    public IReadOnlySet<ulong>? Keys { get; init; }

    /// <summary>Selects only the events by which a key has lost this label: its destruction, or its renaming.</summary>
    public string? LostLabel
    {
        get;
        init
        {
            field = value;
            _labelInDetail = value is null ? null : KeyLabel.Of(System.Text.Encoding.UTF8.GetBytes(value));
        }
    }

    /// <summary>Whether <see cref="LostLabel"/> also selects the destructions and changes that name no label.</summary>
    public bool OrUnlabelled { get; init; }

    /// <summary>Whether an event names a key's label. Events about other objects name none, and neither do logs from before release 0.11.</summary>
    public static bool NamesLabel(EventRecord e) => e.Detail.StartsWith("label \"", StringComparison.Ordinal);

    public bool Matches(AuditEntry entry)
    {
        var e = entry.Event;
        return (User is null || entry.Subject.User == User || e.Target?.Name == User)
            && (Key is null || e.Key == Key || e.SecondKey == Key)
            && (Keys is null || IsInKeys(e.Key) || IsInKeys(e.SecondKey))
            && (_labelInDetail is null || ChangesKeyWithLabel(e, _labelInDetail))
            && (Operation is null || e.Operation == Operation)
            && (Result is null || e.Result == Result)
            && (!Failures || e.Result != 0)
            && (From is null || e.Time >= From)
            && (Until is null || e.Time < Until);
    }

    private bool IsInKeys(ulong? key) => key is { } handle && Keys!.Contains(handle);

    // Whether the event deleted or changed a key with this label. Such an event's detail contains the label.
    private bool ChangesKeyWithLabel(EventRecord e, string namedLabel) =>
        e is { Operation: AuditOperation.DestroyObject or AuditOperation.ModifyObject, Result: 0 }
        && (e.Detail.Contains(namedLabel, StringComparison.Ordinal) || (OrUnlabelled && !NamesLabel(e)));
}
