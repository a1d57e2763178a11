namespace Strongroom.Audit.Following;

/// <summary>An item of a log: either an event or a signed head. The other one is null.</summary>
public readonly record struct FollowedItem(AuditEntry? Entry, AuditHead? Head);
