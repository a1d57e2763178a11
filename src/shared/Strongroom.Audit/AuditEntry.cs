namespace Strongroom.Audit;

/// <summary>An event together with the records to which it refers: the HSM of the log, and the user and address.</summary>
public sealed record AuditEntry(EventRecord Event, SubjectRecord Subject, OpeningRecord Log);
