namespace Strongroom.Hsm.Audit;

/// <summary>An operation could not be logged. So its reply must not be sent, and the connection is closed.</summary>
public sealed class AuditFailedException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>Whether the cause is a full disk or a full log. Then logging works again as soon as there is space.</summary>
    public bool LacksRoom { get; init; }
}
