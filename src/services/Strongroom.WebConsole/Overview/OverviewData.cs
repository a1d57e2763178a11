using Strongroom.WebConsole.Clusters;

namespace Strongroom.WebConsole.Overview;

/// <summary>The data of the overview. Each part is null if the person may not read it, or if its server does not answer.</summary>
/// <param name="Report">The answer of DescribeDeployment.</param>
/// <param name="EndingKeys">The number of keys that are pending deletion.</param>
/// <param name="Outage">A failure that is not a missing permission.</param>
internal sealed record OverviewData(JsonNode? Report, ShownCluster[]? Clusters, JsonNode[]? Stores, int? Keys, int? EndingKeys, RefusedException? Outage)
{
    public static async Task<OverviewData> ReadAsync(Visit visit)
    {
        RefusedException? outage = null; // OrNullAsync sets this. Read it only after awaiting report and clusters.
        var report = OrNullAsync(visit.CallAsync("strongroom", "DescribeDeployment", []));
        var clusters = OrNullAsync(ShownCluster.ListAsync(visit));
        var stores = (await visit.TryAsync("kms", "DescribeCustomKeyStores", []))?.Items("CustomKeyStores");
        return new(
            await report,
            await clusters,
            stores,
            await CountKeysAsync(visit, visit.Region),
            await CountKeysAsync(visit, visit.Region, "PendingDeletion"),
            outage
        );

        async Task<T?> OrNullAsync<T>(Task<T> reading)
            where T : class
        {
            try
            {
                return await reading;
            }
            catch (RefusedException refusal)
            {
                if (!refusal.IsDenial)
                {
                    outage = refusal;
                }

                return null;
            }
        }
    }

    public static async Task<int?> CountKeysAsync(Visit visit, string region, string? state = null)
    {
        var input = new JsonObject
        {
            ["KeyState"] = state,
            ["SortBy"] = "Name", // The KMS counts the keys only in a sorted listing.
            ["Offset"] = int.MaxValue, // Skips all keys, because only their count is needed.
        };
        var found = await visit.TryAsync("kms", "ListKeyDetails", input, region);
        return (int?)found?.Number("Count");
    }

    /// <param name="kind">server, hsm, store, member or backups.</param>
    public IEnumerable<JsonNode> PartsOf(string kind) => Report.Items("Parts").Where(part => part.Text("Kind") == kind);
}
