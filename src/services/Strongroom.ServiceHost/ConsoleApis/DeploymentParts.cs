using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;

namespace Strongroom.ServiceHost.ConsoleApis;

/// <summary>The parts of a deployment, each with its state, for the console's picture.</summary>
internal static class DeploymentParts
{
    public static IEnumerable<JsonObject> Of(DeploymentStatus status) =>
        [
            .. DescribeServers(status),
            .. status.Hsms.Select(hsm =>
                Part("hsm", hsm.Hsm, hsm is { State: HsmRunState.Active, IsServing: false } ? "Degraded" : hsm.State.ToString(), hsm.Address, hsm.Cluster)
            ),
            .. status.Elsewhere.Select(hsm => Part("hsm", hsm.Hsm, hsm.Cause.Length == 0 ? "Active" : "Down", $"{hsm.Address}, on another machine")),
            .. status.Hsms.GroupBy(hsm => hsm.Cluster).Select(DescribeStore),
            .. status.Etcd.Select(member => Part("member", member.Name, member.State.ToString(), member.Address)),
            .. (status.Machines?.Machines ?? []).Select(machine =>
                Part("member", machine.Name, machine.Trouble is null ? "Healthy" : "Down", $"{machine.Address}, {machine.Trouble ?? machine.Store}")
            ),
            .. status.Backups.Select(backups => DescribeBackups(status.Directory, backups)),
        ];

    // Describes a cluster's backups by their worst finding, with the texts of `strongroom status`.
    private static JsonObject DescribeBackups(string directory, BackupStatus backups)
    {
        var worst = new FindingList(BackupFindings.Of(directory, [backups])).AtLeast(Severity.Note).FirstOrDefault();
        var state = worst switch
        {
            { IsFault: true } => "Failed",
            _ when backups.Last is null => "No backup",
            not null => "Warning",
            _ when backups.NewKeys is null => "Unknown",
            _ when backups.NewKeys > 0 => "Lacks keys",
            _ => "Backed up",
        };
        var part = Part("backups", backups.Region, state, backups.Store ?? "on this machine", backups.Cluster);
        part["Note"] = worst?.Summary ?? backups.Gap;
        return Members.Compact(part);
    }

    private static IEnumerable<JsonObject> DescribeServers(DeploymentStatus status)
    {
        if (status.Endpoint is { } endpoint)
        {
            yield return Server("Endpoint", endpoint.IsServing, endpoint.Url);
        }

        if (status.Kms is { } kms)
        {
            yield return Server("KMS", kms.IsServing, kms.Text);
        }

        // List the enrolled KMS servers only if some are on other machines. The HSMs can't tell whether those are up.
        var enrolled = LaggingKmsServers.ListEnrolled(status).ToArray();
        var localServers = status.Kms is null ? 0 : 1;
        var hasRemoteServers = enrolled.Length > localServers;
        foreach (var server in hasRemoteServers ? enrolled : [])
        {
            yield return Part("server", $"KMS server {server.Name}", server.IsLagging ? "Behind" : "Enrolled", detail: "", server.Cluster);
        }

        foreach (var server in status.Servers)
        {
            yield return Server(server.Name, server.IsServing, server.Text);
        }

        static JsonObject Server(string name, bool isServing, string detail) => Part("server", name, isServing ? "Serving" : "Down", detail);
    }

    // Derives the store's state from its HSMs, because an HSM serves only while it can read its store.
    private static JsonObject DescribeStore(IGrouping<string, HsmStatus> hsms)
    {
        var members = hsms.SelectMany(hsm => hsm.Report.Module.StoreMembers).GroupBy(member => member.Address).ToArray();
        var answering = members.Count(member => member.Any(report => report.IsUp));
        var isServed = hsms.Any(hsm => hsm.IsServing);
        var isDegraded = answering < members.Length || hsms.Any(hsm => hsm.Report.FullDisks.Contains("store"));
        var isKnown = hsms.Any(hsm => hsm.State == HsmRunState.Active);
        var state = (isKnown, isServed, isDegraded) switch
        {
            (false, _, _) => "Unknown",
            (_, false, _) => "Down",
            (_, _, true) => "Degraded",
            _ => "Healthy",
        };
        var localDetail = isKnown ? "SQLite" : "";
        var detail = members.Length > 0 ? $"etcd, {answering} of {members.Length} members answer" : localDetail;
        return Part("store", "Store", state, detail, hsms.Key);
    }

    private static JsonObject Part(string kind, string name, string state, string detail, string? cluster = null) =>
        Members.Compact(
            new JsonObject
            {
                ["Kind"] = kind,
                ["Name"] = name,
                ["State"] = state,
                ["Detail"] = detail,
                ["Cluster"] = cluster,
            }
        );
}
