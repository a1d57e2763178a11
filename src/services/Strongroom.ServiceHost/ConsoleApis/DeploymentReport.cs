using System.Globalization;
using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Deployment.Clusters.Usage.Metering;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Hsms;
using Strongroom.ServiceHost.Monitoring;

namespace Strongroom.ServiceHost.ConsoleApis;

/// <summary>The operation DescribeDeployment: what <c>strongroom status</c>, <c>doctor</c> and <c>usage</c> show, for all accounts.</summary>
internal sealed class DeploymentReport(Layout layout, HealthWatch health)
{
    public async Task<JsonObject> WriteAsync(CancellationToken cancel)
    {
        // Both wait for silent machines.
        var readingUsage = UsageOfMachines.ReadAsync(layout, UsageFile.MonthOf(DateTimeOffset.UtcNow), cancel);
        var facts = await health.ReadAsync(cancel);
        var status = facts.Status;
        var usage = await readingUsage;
        return new JsonObject
        {
            ["Findings"] = DeploymentHealth.ToConsole(facts.Diagnose()),
            ["Parts"] = Members.Array(DeploymentParts.Of(status)),
            ["Hsms"] = Members.Array(status.Hsms.Select(ToJson)),
            ["Kms"] = status.Kms is { } kms ? new JsonObject { ["IsServing"] = kms.IsServing, ["Text"] = kms.Text } : null,
            ["Usage"] = Describe(usage),
            ["MissingUsage"] = Members.TextArray(usage.Lacks),
        };
    }

    private static JsonObject ToJson(HsmStatus hsm) =>
        new()
        {
            ["Hsm"] = hsm.Hsm,
            ["Keys"] = hsm.Report.Module.Keys,
            ["Sessions"] = hsm.Report.Module.Sessions,
            ["Operations"] = hsm.Operations,
        };

    private JsonArray Describe(UsageOfMachines usage)
    {
        var prices = File.Exists(PriceList.FileOf(layout)) ? PriceList.Read(PriceList.FileOf(layout)) : null;
        return Members.Array(
            from used in usage.Months
            select new JsonObject
            {
                ["Cluster"] = used.Cluster,
                ["HsmHours"] = used.HsmHours,
                ["Operations"] = used.Operations,
                ["BackupGibHours"] = used.BackupGibHours,
                ["Cost"] = prices is null ? null : string.Create(CultureInfo.InvariantCulture, $"{prices.CostOf(used):0.00} {prices.Currency}"),
            }
        );
    }
}
