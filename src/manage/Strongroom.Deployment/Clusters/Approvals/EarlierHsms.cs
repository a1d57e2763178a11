using System.Text;
using Strongroom.Client;

namespace Strongroom.Deployment.Clusters.Approvals;

/// <summary>Avoids collecting approvals that an HSM of a release before 0.10 would refuse.</summary>
public sealed class EarlierHsms(ClusterControl clusters, DeployedCluster cluster)
{
    private const int MaxStatementBytes = 1024;

    /// <summary>Drops the change's key if an HSM is too old to accept it. Approvers then see "ANY key".</summary>
    /// <remarks>All HSMs count, because the repeated command can log in at any of them.</remarks>
    public async Task<ApprovedChange> AdaptAsync(ApprovedChange change, CancellationToken cancel)
    {
        if (change.Key.IsEmpty)
        {
            return change;
        }

        List<string?> versions = [.. (await clusters.DescribeRemoteHsmsAsync(cluster, cancel)).Select(hsm => hsm.Version)];
        foreach (var hsm in clusters.Hsms(cluster))
        {
            versions.Add(await FindVersionAsync(hsm, cancel));
        }

        return Adapt(change, versions);
    }

    /// <summary>Refuses the statement of a repair if it is too long for the HSM that would get it.</summary>
    public async Task RequireReadableAsync(string statement, CancellationToken cancel)
    {
        if (FitsEveryRelease(statement))
        {
            return;
        }

        var hsm = await clusters.ServingHsmAsync(cluster, except: null, cancel);
        if (IsTooOld(await FindVersionAsync(hsm, cancel)))
        {
            throw new RefusalException(
                $"{hsm.Hsm} runs an earlier release, which can't show such a long text to approvers. Nothing was changed.",
                "Finish this machine's upgrade, as `strongroom status` describes. Then repeat this command."
            );
        }
    }

    /// <param name="versions">Null for an HSM that does not answer.</param>
    /// <remarks>Null does not count as too old, because stopping an HSM must not weaken a request.</remarks>
    internal static ApprovedChange Adapt(ApprovedChange change, IEnumerable<string?> versions) =>
        versions.Any(IsTooOld) ? change with { Key = default } : change;

    internal static bool FitsEveryRelease(string statement) => Encoding.UTF8.GetByteCount(statement) <= MaxStatementBytes;

    private static bool IsTooOld(string? version) => Version.TryParse(version, out var parsed) && parsed < new Version(0, 10, 0);

    private async Task<string?> FindVersionAsync(HsmRecord hsm, CancellationToken cancel)
    {
        try
        {
            return (await clusters.ReportAsync(hsm, cancel)).Version;
        }
        catch (Exception failure) when (failure is HsmUnreachableException or HsmRefusedException)
        {
            return null;
        }
    }
}
