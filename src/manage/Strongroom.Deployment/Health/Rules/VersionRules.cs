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
        var parts = ListRunningParts(status).ToArray();
        var ownVersion = Version.Parse(installed);
        var newest = parts.Select(part => part.Version).Append(ownVersion).Max()!;
        return from part in parts
            where part.Version < newest
            select new Finding(FindingKind.OlderProgram, part.Name, $"{part.Name} runs version {part.Version}, which is older than {newest}", Remedy(part));

        string Remedy(Part part)
        {
            if (OldestVersion.IsAfter($"{part.Version}"))
            {
                return $"It is too old to run beside {installed}. {OldestVersion.HowToStop}";
            }

            var upgrade = OwnCommand.Of("upgrade", "--dir", status.Directory);
            if (!part.IsHere)
            {
                return $"Install {newest} on its machine, and run `strongroom upgrade` there.";
            }

            return ownVersion < newest ? $"Install {newest} on this machine. Then run:\n{upgrade}" : $"To use the installed version, run:\n{upgrade}";
        }
    }

    // Leaves out the parts that did not answer.
    private static IEnumerable<Part> ListRunningParts(DeploymentStatus status)
    {
        // A machine names its version even while its HSM is sealed, or refuses this version's protocol.
        var tooOld = (status.Machines?.Observed ?? []).Where(machine => !machine.IsOwn && OldestVersion.IsAfter(machine.State?.Version));
        Part?[] parts =
        [
            ParsePart("the process of the servers", status.ServersVersion, isHere: true),
            .. status.Hsms.Select(hsm => ParsePart(hsm.Hsm, hsm.Report.Version, isHere: true)),
            .. status.OtherServers.Select(server => ParsePart($"the KMS server {server.Server}", server.Version, isHere: false)),
            .. status.Elsewhere.Select(hsm => ParsePart($"{hsm.Hsm} ({hsm.Address})", hsm.Version, isHere: false)),
            .. tooOld.Select(machine => ParsePart($"the machine {machine.Machine.Name}", machine.State!.Version, isHere: false)),
        ];
        return parts.OfType<Part>();
    }

    private static Part? ParsePart(string name, string? version, bool isHere) => Version.TryParse(version, out var parsed) ? new(name, parsed, isHere) : null;

    private sealed record Part(string Name, Version Version, bool IsHere);
}
