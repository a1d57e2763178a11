namespace Strongroom.Audit;

/// <summary>Converts the times in the log. They are microseconds since 1970-01-01T00:00:00Z, like those in AWS's log.</summary>
public static class AuditTime
{
    /// <summary>Returns the microseconds since 1970, rounded down.</summary>
    public static long ToMicroseconds(DateTimeOffset time) => (time.UtcTicks - DateTimeOffset.UnixEpoch.Ticks) / TimeSpan.TicksPerMicrosecond;

    /// <exception cref="AuditFormatException">The number is outside the range of possible times.</exception>
    public static DateTimeOffset FromMicroseconds(long microseconds)
    {
        const long Last = 253_402_300_799_999_999; // 9999-12-31
        return microseconds is >= 0 and <= Last
            ? DateTimeOffset.UnixEpoch.AddTicks(microseconds * TimeSpan.TicksPerMicrosecond)
            : throw new AuditFormatException("a time is outside the possible range");
    }
}
