using Strongroom.Aws.Policies;

namespace Strongroom.CloudHsmApi;

/// <summary>An activation code makes its holder a cluster's first admin. So only callers who may initialize the cluster see the code.</summary>
internal static class ActivationCodes
{
    private const string Member = "PreCoPassword";

    public static void HideUnlessPermitted(AwsCall call, JsonObject answer, ApiRecord record)
    {
        JsonNode?[] clusters = [answer["Cluster"], .. answer["Clusters"]?.AsArray() ?? []];
        foreach (var cluster in clusters.OfType<JsonObject>().Where(cluster => cluster.ContainsKey(Member)))
        {
            var id = cluster.Text("ClusterId");
            var rights = call.Rights.ForOtherResource();
            foreach (var tag in record.Find(id)?.Tags ?? [])
            {
                rights.AddConditionValue($"aws:ResourceTag/{tag.Key}", tag.Value);
            }

            if (rights.Decide("cloudhsm:InitializeCluster", Arns.Of(call.Region, call.Caller.AccountId, $"cluster/{id}")) != Decision.Allowed)
            {
                cluster.Remove(Member);
            }
        }
    }
}
