namespace Strongroom.Audit.Records;

// The optional fields of an event, in the order in which they follow.
[Flags]
internal enum EventFlags
{
    None = 0,
    Mechanism = 1,
    Key = 2,
    SecondKey = 4,
    Digest = 8,
    Target = 16,
    Detail = 32,
    All = 63,
}
