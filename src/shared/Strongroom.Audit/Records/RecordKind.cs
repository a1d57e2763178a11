namespace Strongroom.Audit.Records;

/// <summary>The kind of a record in the log. All records are part of the hash chain, but only events have numbers.</summary>
public enum RecordKind
{
    None = 0,
    Opening = 1,
    Subject = 2,
    Event = 3,
    Head = 4,
    Cut = 5,
    Recovery = 6,
    Closing = 7,
    Mark = 8,
}
