using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes.UserSeparation;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>Finds this machine's processes that still run a program or library which an update has replaced, or that lack a change of their systemd unit.</summary>
internal static class UpdateRules
{
    private const int MaxNamedFiles = 4;

    public static IEnumerable<Finding> Find(HealthFacts facts, string installed)
    {
        var remedy = $"To restart the machines one at a time, without sealing their HSMs, run:\n{OwnCommand.In(facts.Layout, "upgrade")}";

        // VersionRules already asks for the restart of an older version.
        foreach (var hsm in facts.Status.Hsms.Where(hsm => hsm.Report.Version == installed))
        {
            if (hsm.Report.ReplacedFiles is [_, ..] files)
            {
                yield return new(FindingKind.OlderProgram, hsm.Hsm, $"{hsm.Hsm} still runs code that an update has replaced: {NameFirstFiles(files)}", remedy);
            }
        }

        if (facts.Outdated is not [])
        {
            var names = facts.Outdated.Select(process => process.Name == "launcher" ? process.Unit : process.Name).Distinct();
            yield return new(
                FindingKind.OlderProgram,
                "processes",
                $"these processes still run code that an update has replaced ({NameFirstFiles(facts.Outdated.SelectMany(process => process.Files))}): {string.Join(", ", names)}",
                remedy
            );
        }

        string[] lacking = [.. ChangedUnits.ListSupervised(facts.Status), .. facts.ChangedLaunchers];
        if (lacking is not [])
        {
            var text = $"these processes lack a change of their systemd unit: {string.Join(", ", lacking)}";
            yield return new(FindingKind.OlderUnit, "processes", text, ChangedUnits.DescribeRestart(facts.Layout));
        }

        foreach (var finding in ChangedUnits.CheckHsms(facts.Status))
        {
            yield return finding;
        }
    }

    private static string NameFirstFiles(IEnumerable<string> files)
    {
        string[] sorted = [.. files.Distinct().Order(StringComparer.Ordinal)];
        return string.Join(", ", sorted.Take(MaxNamedFiles)) + (sorted.Length > MaxNamedFiles ? " and others" : "");
    }
}
