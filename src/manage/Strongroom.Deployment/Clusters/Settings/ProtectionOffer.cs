using Strongroom.Client;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Setup.Development;
using Strongroom.Metrics;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clusters.Settings;

/// <summary>Finds the <see cref="Protections"/> that a cluster lacks. Only its admins can accept or decline them.</summary>
public sealed class ProtectionOffer(Layout layout, DeployedCluster cluster)
{
    public const string Command = "cluster protect";

    /// <summary>Says what a protection does, as text that follows its name.</summary>
    public static string Describe(string protection) =>
        protection switch
        {
            Protections.WrapWithTrusted => "applications can export sensitive keys only under keys that admins trust",
            Protections.NamedApprovals => "an approval permits only the change that the admins have seen",
            _ => "new credentials and rights in the KMS need the admins' approvals",
        };

    /// <summary>Returns the protections that are off, whether or not admins have declined them.</summary>
    public static async Task<string[]> ListMissingAsync(HsmClient admin, CancellationToken cancel)
    {
        var settings = await admin.ListSettingsAsync(cancel);
        return [.. Protections.All.Where(name => !settings.Contains(new(name, "on")))];
    }

    /// <summary>Returns the protections that admins must still accept or decline. Only a production cluster has any.</summary>
    public async Task<string[]> ListUndecidedAsync(CancellationToken cancel)
    {
        if (!new ClusterControl(layout).Hsms(cluster).Any(hsm => IsForProduction(cluster.Cluster, hsm.RootOfTrust)))
        {
            return [];
        }

        try
        {
            var (_, report) = await ReadReportAsync(cancel);
            return (HsmState)report.State == HsmState.Active ? report.Module.UndecidedProtections ?? [] : [];
        }
        catch (Exception silent) when (silent is RefusalException or HsmRefusedException or HsmUnreachableException)
        {
            return []; // The command that ends with the offer has succeeded. `status` names the protections when an HSM serves again.
        }
    }

    /// <summary>Returns those of the protections that the HSMs have not recorded as accepted or declined.</summary>
    /// <exception cref="RefusalException">The HSM is too old to record that.</exception>
    public async Task<string[]> ListUnrecordedAsync(IEnumerable<string> protections, CancellationToken cancel)
    {
        var (hsm, report) = await ReadReportAsync(cancel);
        return report.Module.UndecidedProtections is { } undecided
            ? [.. protections.Intersect(undecided)]
            : throw new RefusalException($"{hsm.Hsm} runs {report.Version}, which can't record a declined protection.", OwnCommand.In(layout, "upgrade"));
    }

    internal static bool IsForProduction(string cluster, string rootOfTrust) =>
        rootOfTrust != RootsOfTrust.InFile && !DevelopmentMode.IsDevelopmentCluster(cluster);

    private async Task<(HsmRecord Hsm, HsmReport Report)> ReadReportAsync(CancellationToken cancel)
    {
        var clusters = new ClusterControl(layout);
        var hsm = await clusters.ServingHsmAsync(cluster, except: null, cancel);
        return (hsm, await clusters.ReportAsync(hsm, cancel));
    }
}
