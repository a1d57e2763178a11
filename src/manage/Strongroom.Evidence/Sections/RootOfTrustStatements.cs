using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Evidence.Sections;

/// <summary>Statements about what has protected each HSM's keys during the period.</summary>
internal static partial class RootOfTrustStatements
{
    /// <summary>Returns a warning to append to a statement, with a leading space. Empty for a strong root.</summary>
    public static string DescribeWeakness(string root)
    {
        if (root == RootsOfTrust.InFile)
        {
            return " This is only for development: anybody with a copy of the HSM's directory has its keys.";
        }

        var ignoresBoot = root.EndsWith("PCRs none", StringComparison.Ordinal);
        return ignoresBoot ? " Any system that boots on that machine can get the TPM's secret." : "";
    }

    /// <summary>Returns one statement for each root of trust that an HSM used in the period, with its times.</summary>
    /// <param name="present">The root of trust of each HSM that answers now.</param>
    public static IEnumerable<EvidenceStatement> DescribePeriod(LogHistory history, IReadOnlyDictionary<string, string> present)
    {
        var period = history.Period;
        var entries = history
            .AllEntriesOf(Topic.Hsms)
            .Concat(history.AllEntriesOf(Topic.Rules))
            .OrderBy(entry => entry.Event.Sequence)
            .ToLookup(entry => entry.Log.Hsm);
        var logs = history.Logs.Where(log => !log.IsRestoreTest && history.FirstEntries.ContainsKey(log.Hsm));
        foreach (var hsm in logs.Select(log => log.Hsm))
        {
            var uses = ReadTimeline(entries[hsm], history.FirstEntries[hsm].Event.Time, present.GetValueOrDefault(hsm), period.Until);
            var end = present.ContainsKey(hsm) ? period.Until : history.LastEntries[hsm].Event.Time;
            foreach (var (index, use) in uses.Index())
            {
                var to = uses.ElementAtOrDefault(index + 1)?.From ?? end;
                var endsBeforePeriod = to < period.Since;
                if (use.From < period.Until && !endsBeforePeriod)
                {
                    var from = period.Since > use.From ? period.Since.Value : use.From;
                    yield return DescribeUse(hsm, use, from, to < period.Until ? to : period.Until);
                }
            }
        }
    }

    /// <summary>Returns the external key and the share holders of each HSM on this machine. The logs name only the holders who gave a share.</summary>
    public static IEnumerable<EvidenceStatement> DescribeHolders(Layout layout, string cluster)
    {
        foreach (var hsm in DeploymentFile.Read(layout).Hsms.Where(hsm => hsm.Cluster == cluster && layout.HasJoined(hsm.Id)).Select(hsm => hsm.Hsm))
        {
            var folder = layout.Hsm(HsmId.Parse(hsm));
            if (RootOfTrustFiles.ExternalKeyOf(folder) is { } key)
            {
                yield return new EvidenceStatement(
                    $"The external key {key} can open {hsm} and its backups. Keys in use are in the HSM's memory, so a certification of that device or KMS does not cover them.",
                    EvidenceStatement.Observed,
                    new JsonObject { ["hsm"] = hsm, ["external_key"] = key }
                );
            }

            if (RootOfTrustFiles.ReadShareSetId(folder) is { } shareSet && RootOfTrustFiles.HoldersOf(folder) is { } shares)
            {
                var (holders, threshold) = shares;
                yield return new EvidenceStatement(
                    $"Any {threshold} of these holders of set {shareSet} can open {hsm} and its backups: {string.Join(", ", holders)}.",
                    EvidenceStatement.Observed,
                    new JsonObject
                    {
                        ["hsm"] = hsm,
                        ["share_set"] = shareSet,
                        ["threshold"] = threshold,
                        ["holders"] = new JsonArray([.. holders.Select(name => JsonValue.Create(name))]),
                    }
                );
            }
        }
    }

    // Lists an HSM's roots of trust, oldest first. Earlier releases don't log the root of trust when they start.
    // For them, the next logged change or the present state shows the root.
    private static List<Use> ReadTimeline(IEnumerable<AuditEntry> entries, DateTimeOffset began, string? presentRoot, DateTimeOffset now)
    {
        var uses = new List<Use>();
        foreach (var entry in entries)
        {
            if (entry.Event.Operation == AuditOperation.Start && AtStart().Match(entry.Event.Detail) is { Success: true } start)
            {
                Confirm(start.Groups["root"].Value, entry);
            }
            else if (entry.Event.Operation == AuditOperation.ChangeSetting && Change().Match(entry.Event.Detail) is { Success: true } change)
            {
                Confirm(change.Groups["from"].Value, entry);
                if (entry.Event.Result == 0) // CKR_OK
                {
                    uses.Add(new Use(change.Groups["to"].Value, entry.Event.Time, entry, IsConfirmed: false));
                }
            }
        }

        if (presentRoot is not null)
        {
            Confirm(presentRoot, entry: null);
        }

        return uses.Count > 0 ? uses : [new Use(Root: null, began, Entry: null, IsConfirmed: false)];

        // Records that the HSM had this root at the entry's time, or now if the entry is null.
        void Confirm(string root, AuditEntry? entry)
        {
            // Drop a logged change that did not happen. The HSM logs a change first, and could then still refuse it.
            if (uses is [.., { IsConfirmed: false } change] && !IsSameRoot(root, change.Root!))
            {
                uses.RemoveAt(uses.Count - 1);
            }

            if (uses is [.., var last] && IsSameRoot(root, last.Root!))
            {
                uses[^1] = last with { IsConfirmed = true };
            }
            else
            {
                var seenAt = entry?.Event.Time ?? now;
                var from = uses.Count == 0 ? began : seenAt;
                uses.Add(new Use(root, from, entry, IsConfirmed: true));
            }
        }
    }

    // A root may be named by its type alone, without its PCRs. It then matches any root of that type.
    private static bool IsSameRoot(string one, string two) => one == two || one == TypeOf(two) || TypeOf(one) == two;

    private static string TypeOf(string root) => root.Split(',')[0];

    private static EvidenceStatement DescribeUse(string hsm, Use use, DateTimeOffset from, DateTimeOffset to)
    {
        var had = use.Root is { } root ? $"had the root of trust {root}.{DescribeWeakness(root)}" : "had a root of trust that its log does not name.";
        return new EvidenceStatement(
            $"From {Period.Format(from)} to {Period.Format(to)}, {hsm} {had}",
            use.Entry is null ? EvidenceStatement.Observed : EvidenceStatement.Logged,
            new JsonObject
            {
                ["hsm"] = hsm,
                ["root_of_trust"] = use.Root is null ? null : TypeOf(use.Root),
                ["from"] = Period.FormatIso(from),
                ["to"] = Period.FormatIso(to),
            },
            use.Entry is null ? [] : [use.Entry]
        )
        {
            NeedsAttention = use.Root is null || DescribeWeakness(use.Root).Length > 0,
        };
    }

    [GeneratedRegex("; root of trust (?<root>.+)$", RegexOptions.CultureInvariant)]
    private static partial Regex AtStart();

    [GeneratedRegex(@"^root of trust of \S+: from (?<from>\S+) to (?<to>[^,]+(, PCRs \S*[^,\s])?)", RegexOptions.CultureInvariant)]
    private static partial Regex Change();

    /// <param name="Root">The type, and the PCRs if they are known. Null if nothing is known.</param>
    /// <param name="Entry">The entry that shows it. Null if no entry does.</param>
    /// <param name="IsConfirmed">Whether more than the entry of a change shows it.</param>
    private sealed record Use(string? Root, DateTimeOffset From, AuditEntry? Entry, bool IsConfirmed);
}
