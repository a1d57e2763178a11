using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>Finds HSMs and servers that run an older version than the installed programs, or than another part of the deployment.</summary>
internal static class VersionRules
{
    /// <param name="installed">The version of the programs on this machine.</param>
    public static IEnumerable<Finding> Find(DeploymentStatus status, string installed)
    {
        var parts = PartsOf(status).ToArray();
        var here = Version.Parse(installed);
        var newest = parts.Select(part => part.Version).Append(here).Max()!;
        return from part in parts
            where part.Version < newest
            select new Finding(FindingKind.OlderProgram, part.Name, $"{part.Name} runs version {part.Version}, which is older than {newest}", Remedy(part));

        string Remedy(Part part)
        {
            var upgrade = OwnCommand.Of("upgrade", "--dir", status.Directory);
            if (!part.IsHere)
            {
                return $"Install {newest} on its machine, and run `strongroom upgrade` there.";
            }

            return here < newest ? $"Install {newest} on this machine. Then run:\n{upgrade}" : $"To use the installed version, run:\n{upgrade}";
        }
    }

    // Leaves out the parts that did not answer.
    private static IEnumerable<Part> PartsOf(DeploymentStatus status)
    {
        if (Version.TryParse(status.ServersVersion, out var version))
        {
            yield return new("the process of the servers", version, IsHere: true);
        }

        foreach (var hsm in status.Hsms)
        {
            if (Version.TryParse(hsm.Report.Version, out version))
            {
                yield return new(hsm.Hsm, version, IsHere: true);
            }
        }

        foreach (var server in status.OtherServers)
        {
            if (Version.TryParse(server.Version, out version))
            {
                yield return new($"the KMS server {server.Server}", version, IsHere: false);
            }
        }

        foreach (var hsm in status.Elsewhere)
        {
            if (Version.TryParse(hsm.Version, out version))
            {
                yield return new($"{hsm.Hsm} ({hsm.Address})", version, IsHere: false);
            }
        }
    }

    private sealed record Part(string Name, Version Version, bool IsHere);
}
