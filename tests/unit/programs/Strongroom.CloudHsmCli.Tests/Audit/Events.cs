using Strongroom.Audit;
using Strongroom.Audit.Records;

namespace Strongroom.CloudHsmCli.Tests.Audit;

/// <summary>Events of some HSMs' logs.</summary>
internal static class Events
{
    private static readonly DateTimeOffset Start = new(2026, 11, 24, 9, 0, 0, TimeSpan.Zero);

    /// <param name="hsm">the HSM that logged the event</param>
    /// <param name="sequence">its number in that log</param>
    /// <param name="second">when it happened</param>
    public static AuditEntry Of(string hsm, ulong sequence, int second) =>
        new(
            new EventRecord(sequence, Start.AddSeconds(second), AuditOperation.Sign, 1, 0, 0, null, null, null, null, null, ""),
            new SubjectRecord(1, 2, default, "alice", ""),
            new OpeningRecord(1, 1, 1, 1, Start, default, default, default, "cluster-test", hsm)
        );

    /// <summary>Returns the names that tests compare: hsm-a 1, hsm-b 1 …</summary>
    public static string Name(AuditEntry entry) => $"{entry.Log.Hsm} {entry.Event.Sequence}";
}
