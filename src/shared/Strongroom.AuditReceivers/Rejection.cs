namespace Strongroom.AuditReceivers;

/// <summary>A receiver's answer that it will never accept some records.</summary>
/// <param name="Count">The number of these records, if the receiver has accepted the others. Null if it has refused the whole request.</param>
public sealed record Rejection(int? Count, string Cause);
