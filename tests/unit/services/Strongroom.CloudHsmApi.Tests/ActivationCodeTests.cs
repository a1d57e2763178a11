using System.Text.Json.Nodes;

namespace Strongroom.CloudHsmApi.Tests;

public sealed class ActivationCodeTests : IDisposable
{
    private readonly ApiWorld _world = new();

    public void Dispose() => _world.Dispose();

    [Theory]
    [InlineData(""" "Action":"cloudhsm:ListTags","Resource":"*" """, false)]
    [InlineData(""" "Action":"cloudhsm:InitializeCluster","Resource":"*" """, true)]
    [InlineData(""" "Action":"cloudhsm:InitializeCluster","Resource":"arn:aws:cloudhsm:*:*:cluster/THIS" """, true)]
    [InlineData(""" "Action":"cloudhsm:InitializeCluster","Resource":"arn:aws:cloudhsm:*:*:cluster/cluster-nowherenowh" """, false)]
    [InlineData(""" "Action":"cloudhsm:*","Resource":"*","Condition":{"StringEquals":{"aws:ResourceTag/team":"shop"}} """, true)]
    [InlineData(""" "Action":"cloudhsm:*","Resource":"*","Condition":{"StringEquals":{"aws:ResourceTag/team":"bank"}} """, false)]
    public async Task Only_callers_who_may_initialize_a_cluster_see_its_activation_code(string statement, bool isShown)
    {
        var cluster = await _world.CreateClusterAsync();
        await _world.CallAsync("TagResource", new() { ["ResourceId"] = cluster, ["TagList"] = JsonNode.Parse("""[{"Key":"team","Value":"shop"}]""") });
        await _world.CreateHsmAsync(cluster);
        await _world.SettleAsync();
        var policy =
            $$"""{"Statement":[{"Effect":"Allow","Action":"cloudhsm:DescribeClusters","Resource":"*"},{"Effect":"Allow",{{statement.Replace("THIS", cluster, StringComparison.Ordinal)}}}]}""";
        Assert.Equal(isShown, (await _world.CallByPolicyAsync(policy, "DescribeClusters", []))["Clusters"]![0]!["PreCoPassword"] is not null);
    }
}
