namespace Strongroom.Audit;

/// <summary>The bytes are not a valid record of the audit log. The message names the broken rule, but never contains the bytes.</summary>
public sealed class AuditFormatException(string message) : Exception(message);
