using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Strongroom.CloudHsmApi.Hsms;
using Strongroom.CloudHsmApi.Tags;
using Strongroom.Deployment.Setup;
using Strongroom.Wire;

namespace Strongroom.CloudHsmApi.Clusters;

/// <summary>Writes clusters and HSMs as the API shows them.</summary>
internal static class ClusterDocument
{
    /// <param name="trouble">Why a step of the cluster keeps failing; null if none fails.</param>
    public static JsonObject Write(ClusterEntry cluster, ClusterSnapshot snapshot, GetCertificatesReply? certificates, string? trouble)
    {
        var (state, message) = State(cluster, snapshot);

        // Scripts sign the certificate signing request as soon as it is shown. So hide it while HSM tasks still run.
        var isTooEarlyForCsr = cluster is { Stage: ClusterStage.New, Tasks.Length: > 0 };
        var isNewForDevelopment = cluster.Stage != ClusterStage.Active && snapshot.Hsms.Any(hsm => hsm.HasRootInFile);
        var document = new JsonObject
        {
            ["BackupPolicy"] = "DEFAULT",
            ["BackupRetentionPolicy"] = new JsonObject { ["Type"] = "DAYS", ["Value"] = cluster.RetentionDays.ToString(CultureInfo.InvariantCulture) },
            ["ClusterId"] = cluster.Cluster,
            ["CreateTimestamp"] = Members.Seconds(cluster.Created),
            ["Hsms"] = Members.Array([
                .. snapshot.Hsms.Select(hsm => WriteHsm(cluster, hsm, trouble)),
                .. TasksWithoutHsm(cluster, snapshot).Select(task => WriteHsm(cluster, task, trouble)),
            ]),
            ["HsmType"] = cluster.HsmType,
            ["PreCoPassword"] = cluster.ActivationCode,
            ["SecurityGroup"] = Arns.NetworkId("sg", cluster.Cluster),
            ["SourceBackupId"] = cluster.SourceBackup,
            ["State"] = state,
            ["StateMessage"] = message ?? trouble ?? (isNewForDevelopment ? DevelopmentClusters.Notice : null),
            ["SubnetMapping"] = new JsonObject(
                cluster.Subnets.Select(subnet => KeyValuePair.Create<string, JsonNode?>(ZoneName.InRegion(cluster.Region, subnet.Zone), subnet.Subnet))
            ),
            ["VpcId"] = VpcIdOf(cluster),
            ["NetworkType"] = "IPV4",
            ["Certificates"] = WriteCertificates(isTooEarlyForCsr ? null : certificates),
            ["TagList"] = TagList.Write(cluster.Tags),
            ["Mode"] = cluster.Mode,
        };
        return Members.Compact(document);
    }

    /// <summary>The id of the cluster's VPC. An account has one VPC in each region.</summary>
    public static string VpcIdOf(ClusterEntry cluster) => Arns.NetworkId("vpc", $"{cluster.Account} {cluster.Region}");

    /// <summary>The cluster's state, and the reason if it is DEGRADED.</summary>
    public static (string State, string? Message) State(ClusterEntry cluster, ClusterSnapshot snapshot) =>
        cluster switch
        {
            { Deleted: not null } => ("DELETED", null),
            { IsDeleting: true } => ("DELETE_IN_PROGRESS", null),
            { Stage: ClusterStage.New } => ("UNINITIALIZED", null),
            { Stage: ClusterStage.Initialized } => ("INITIALIZED", null),
            { Tasks.Length: > 0 } => ("UPDATE_IN_PROGRESS", null),
            _ when snapshot.Hsms.FirstOrDefault(hsm => !hsm.IsServing) is { } down => ("DEGRADED", $"{down.Hsm}: {DescribeOutage(down)}"),
            _ => ("ACTIVE", null),
        };

    /// <summary>Writes an HSM that is still to be created, or whose deletion is nearly done.</summary>
    public static JsonObject WriteHsm(ClusterEntry cluster, HsmTask task, string? trouble) =>
        WriteHsm(cluster, new HsmSnapshot(task.Hsm, task.Zone, task.Address ?? "", HsmState.Blank, Cause: ""), trouble);

    private static JsonObject WriteHsm(ClusterEntry cluster, HsmSnapshot hsm, string? trouble)
    {
        var task = cluster.Tasks.FirstOrDefault(task => task.Hsm == hsm.Hsm);
        var address = IPAddress.TryParse(hsm.Address, out var parsed) ? parsed : null;
        var document = new JsonObject
        {
            ["AvailabilityZone"] = ZoneName.InRegion(cluster.Region, hsm.Zone),
            ["ClusterId"] = cluster.Cluster,
            ["SubnetId"] = cluster.Subnets.FirstOrDefault(subnet => subnet.Zone == hsm.Zone)?.Subnet,
            ["EniId"] = hsm.EniId,
            ["EniIp"] = address?.AddressFamily == AddressFamily.InterNetwork ? hsm.Address : null,
            ["EniIpV6"] = address?.AddressFamily == AddressFamily.InterNetworkV6 ? hsm.Address : null,
            ["HsmId"] = hsm.Hsm,
            ["HsmType"] = cluster.HsmType,
            ["State"] = StateOf(hsm, task),
            ["StateMessage"] = task is null ? MessageOf(cluster, hsm) : trouble,
        };
        return Members.Compact(document);
    }

    // Tasks whose HSM does not exist yet, or no longer. Such an HSM is still listed, because other operations count it.
    private static IEnumerable<HsmTask> TasksWithoutHsm(ClusterEntry cluster, ClusterSnapshot snapshot) =>
        cluster.Tasks.Where(task => snapshot.Hsms.All(hsm => hsm.Hsm != task.Hsm));

    private static string DescribeOutage(HsmSnapshot hsm) =>
        hsm.State switch
        {
            HsmState.Unaccepted => $"An admin of the cluster has to accept the restored users and keys, with the command strongroom store accept. {hsm.Cause}",
            HsmState.Blank => "The HSM has not joined the cluster yet.",
            _ => hsm.Cause,
        };

    // After the initialization, only the cluster's own certificate is shown.
    private static JsonObject WriteCertificates(GetCertificatesReply? shown) =>
        shown switch
        {
            { ClusterCertificate: { Length: > 0 } certificate } => new JsonObject { ["ClusterCertificate"] = certificate },
            { ClusterCsr.Length: > 0 } uninitialized => new JsonObject
            {
                ["ClusterCsr"] = uninitialized.ClusterCsr,
                ["HsmCertificate"] = uninitialized.HsmCertificate,
                ["AwsHardwareCertificate"] = uninitialized.OwnerHardwareCertificate,
                ["ManufacturerHardwareCertificate"] = uninitialized.ManufacturerHardwareCertificate,
            },
            _ => [],
        };

    private static string StateOf(HsmSnapshot hsm, HsmTask? task) =>
        task switch
        {
            null => hsm.IsServing ? "ACTIVE" : "DEGRADED",
            { IsDeletion: true } => "DELETE_IN_PROGRESS",
            _ => "CREATE_IN_PROGRESS",
        };

    private static string? MessageOf(ClusterEntry cluster, HsmSnapshot hsm)
    {
        if (hsm.IsServing)
        {
            return null;
        }

        return cluster.Replaced.Contains(hsm.Hsm)
            ? $"It has been replaced. An admin must remove it with the command strongroom hsm delete. {DescribeOutage(hsm)}"
            : DescribeOutage(hsm);
    }
}
