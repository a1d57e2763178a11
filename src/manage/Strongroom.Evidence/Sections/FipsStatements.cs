using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Strongroom.Evidence.Sections;

/// <summary>Statements about a cluster in FIPS mode.</summary>
internal static partial class FipsStatements
{
    /// <summary>Names the FIPS module of each start of an HSM.</summary>
    /// <remarks>A start without a module needs attention if any other start had one.</remarks>
    /// <param name="shown">The events of the period, and the last starts before it.</param>
    /// <param name="starts">All starts in the logs.</param>
    public static IEnumerable<EvidenceStatement> DescribeRuns(AuditEntry[] shown, IReadOnlyList<AuditEntry> starts) =>
        from entry in shown
        where entry.Event.Operation == AuditOperation.Start
        let module = ModuleOf(entry)
        select new EvidenceStatement(
            $"From {Period.Format(entry.Event.Time)} until its next start, {entry.Log.Hsm} ran {(module is null ? "without a FIPS provider" : $"with {module}")}.",
            EvidenceStatement.Logged,
            new JsonObject
            {
                ["hsm"] = entry.Log.Hsm,
                ["since"] = Period.Format(entry.Event.Time),
                ["fips_module"] = module,
            },
            entry
        )
        {
            NeedsAttention = module is null && starts.Any(start => ModuleOf(start) is not null),
        };

    /// <summary>Returns a warning to append, with a leading space, if the setting weakens FIPS mode. Otherwise null.</summary>
    public static string? WeaknessOf(string setting, string value) =>
        (setting, value) is ("strict-fips", "off")
            ? " So the cluster signs SHA-1 hashes that callers computed, and accepts other uses that are not approved."
            : null;

    private static string? ModuleOf(AuditEntry start) => Module().Match(start.Event.Detail) is { Success: true } found ? found.Groups[1].Value : null;

    [GeneratedRegex(@"^version \S+ with ([^,;]+)")]
    private static partial Regex Module();
}
