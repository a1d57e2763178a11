using System.Globalization;
using Strongroom.Audit;
using Strongroom.Audit.Exports;
using Strongroom.Audit.Following;

namespace Strongroom.AuditReceivers;

/// <summary>The severities of syslog (RFC 5424, 6.2.1) that forwarded messages have.</summary>
public enum Severity
{
    None = 0,
    Critical = 2,
    Warning = 4,
    Informational = 6,
}

/// <summary>An event or a signed head, from an HSM's audit log or from a server's trail.</summary>
/// <param name="Source">The id of the HSM, or the name of the server's machine.</param>
/// <param name="Reboot">The number of the HSM's start; 0 for a server.</param>
/// <param name="Json">An object with all fields.</param>
public sealed record ForwardedMessage(DateTimeOffset Time, Severity Severity, string Source, uint Reboot, string Operation, string Json)
{
    public static ForwardedMessage Of(FollowedItem item)
    {
        if (item.Entry is { } entry)
        {
            var e = entry.Event;
            return new(e.Time, SeverityOf(entry), entry.Log.Hsm, entry.Log.Reboot, e.Operation.ToString(), JsonLines.ToText(entry));
        }

        var head = item.Head ?? throw new ArgumentException("an item is an event or a head", nameof(item));
        return new(head.Time, Severity.Informational, head.Hsm, head.Reboot, "Head", head.ToJson());
    }

    /// <summary>Returns this record with at most <see cref="ShortJson.MaxBytes"/> of JSON.</summary>
    public ForwardedMessage Shorten() => this with { Json = ShortJson.Of(Json) };

    /// <summary>Names the record, so that a person can find it in the log.</summary>
    internal string Describe() => string.Create(CultureInfo.InvariantCulture, $"{Operation} at {Time.UtcDateTime:yyyy-MM-ddTHH:mm:ss.ffffffZ}");

    private static Severity SeverityOf(AuditEntry entry) =>
        entry.Event switch
        {
            { Operation: AuditOperation.AuditAlarm or AuditOperation.AuditRefusals or AuditOperation.AuditRecovery } => Severity.Critical,
            { Result: not 0 } => Severity.Warning,
            _ => Severity.Informational,
        };
}
