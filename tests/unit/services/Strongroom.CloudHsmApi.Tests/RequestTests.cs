using System.Text.Json.Nodes;
using Strongroom.Wire;

namespace Strongroom.CloudHsmApi.Tests;

/// <summary>What requests mean beyond the model: paging, filters, tags, and values that AWS refuses.</summary>
public sealed class RequestTests
{
    [Fact]
    public async Task Pages_list_each_cluster_once_even_when_one_is_deleted_between_pages()
    {
        using var world = new ApiWorld();
        var made = new List<string>();
        for (var i = 0; i < 7; i++)
        {
            made.Add(await world.CreateClusterAsync());
            world.Clock.Advance(TimeSpan.FromSeconds(i % 2)); // some at the same moment
        }

        var page = await world.CallAsync("DescribeClusters", new() { ["MaxResults"] = 2 });
        var listed = Ids(page);
        await world.CallAsync("DeleteCluster", new() { ["ClusterId"] = listed[0] });
        await world.SettleAsync();
        world.Clock.Advance(TimeSpan.FromHours(1)); // then it is no longer listed
        while ((string?)page["NextToken"] is { } token)
        {
            page = await world.CallAsync("DescribeClusters", new() { ["MaxResults"] = 2, ["NextToken"] = token });
            listed = [.. listed, .. Ids(page)];
        }

        Assert.Equal(made.Order(), listed.Order());
        Assert.Equal("CloudHsmInvalidRequestException", (await world.RefusedAsync("DescribeClusters", new() { ["NextToken"] = "?" })).Code);

        static string[] Ids(JsonObject page) => [.. page["Clusters"]!.AsArray().Select(cluster => (string)cluster!["ClusterId"]!)];
    }

    [Fact]
    public async Task All_filters_must_match_and_unknown_filters_are_refused()
    {
        using var world = new ApiWorld();
        var young = await world.CreateClusterAsync();
        var active = world.Fleet.MakeByCommand(HsmState.Active, world.Clock.Now);
        var vpc = (string)(await world.DescribeAsync(young))["VpcId"]!;
        Assert.Equal([active], await ListAsync(new() { ["states"] = new JsonArray("ACTIVE"), ["vpcIds"] = new JsonArray(vpc) }));
        Assert.Equal([young], await ListAsync(new() { ["clusterIds"] = new JsonArray(young, "cluster-nowherenowh") }));
        Assert.Empty(await ListAsync(new() { ["vpcIds"] = new JsonArray("vpc-00000000") }));
        Assert.Contains(
            "colour",
            (await world.RefusedAsync("DescribeClusters", new() { ["Filters"] = new JsonObject { ["colour"] = new JsonArray("red") } })).Message,
            StringComparison.Ordinal
        );

        async Task<string[]> ListAsync(JsonObject filters) =>
            [
                .. (await world.CallAsync("DescribeClusters", new() { ["Filters"] = filters }))["Clusters"]!
                    .AsArray()
                    .Select(cluster => (string)cluster!["ClusterId"]!),
            ];
    }

    [Fact]
    public async Task Resource_has_at_most_fifty_tags_with_unique_keys()
    {
        using var world = new ApiWorld();
        var cluster = await world.CreateClusterAsync();
        await TagAsync([.. Enumerable.Range(0, 50).Select(i => ($"key{i}", "old"))]);
        await TagAsync(("key7", "new"));
        Assert.Equal("CloudHsmResourceLimitExceededException", (await world.RefusedAsync("TagResource", Tags(("one-more", "")))).Code);
        Assert.Equal("CloudHsmTagException", (await world.RefusedAsync("TagResource", Tags(("aws:owner", "")))).Code);
        Assert.Equal("CloudHsmTagException", (await world.RefusedAsync("TagResource", Tags(("twice", "1"), ("twice", "2")))).Code);
        await world.CallAsync("UntagResource", new() { ["ResourceId"] = cluster, ["TagKeyList"] = new JsonArray("key0", "never-there") });

        var first = await world.CallAsync("ListTags", new() { ["ResourceId"] = cluster, ["MaxResults"] = 40 });
        var second = await world.CallAsync("ListTags", new() { ["ResourceId"] = cluster, ["NextToken"] = (string)first["NextToken"]! });
        var all = first["TagList"]!.AsArray().Concat(second["TagList"]!.AsArray()).ToDictionary(tag => (string)tag!["Key"]!, tag => (string)tag!["Value"]!);
        Assert.Equal((49, "new"), (all.Count, all["key7"]));

        JsonObject Tags(params (string Key, string Value)[] tags) =>
            new()
            {
                ["ResourceId"] = cluster,
                ["TagList"] = new JsonArray([.. tags.Select(tag => new JsonObject { ["Key"] = tag.Key, ["Value"] = tag.Value })]),
            };

        Task TagAsync(params (string Key, string Value)[] tags) => world.CallAsync("TagResource", Tags(tags));
    }

    [Theory]
    [InlineData("hsm9.huge", "NON_FIPS", "90", "IPV4", "Provided HsmType is not supported")]
    [InlineData("hsm2m.medium", null, "90", "IPV4", "Mode is required")]
    [InlineData("hsm1.medium", "NON_FIPS", "90", "IPV4", "FIPS only")]
    [InlineData("hsm2m.medium", "FIPS", "6", "IPV4", "from 7 to 379")]
    [InlineData("hsm2m.medium", "FIPS", "380", "IPV4", "from 7 to 379")]
    [InlineData("hsm2m.medium", "FIPS", "90", "DUALSTACK", "DUALSTACK")]
    public async Task Invalid_cluster_is_refused(string type, string? mode, string days, string network, string why)
    {
        using var world = new ApiWorld();
        var request = new JsonObject
        {
            ["HsmType"] = type,
            ["SubnetIds"] = new JsonArray("subnet-0000000a"),
            ["NetworkType"] = network,
            ["BackupRetentionPolicy"] = new JsonObject { ["Type"] = "DAYS", ["Value"] = days },
        };
        if (mode is not null)
        {
            request["Mode"] = mode;
        }

        Assert.Contains(why, (await world.RefusedAsync("CreateCluster", request)).Message, StringComparison.Ordinal);
        Assert.Empty((await world.CallAsync("DescribeClusters", []))["Clusters"]!.AsArray());
    }

    [Fact]
    public async Task HSMs_are_created_in_the_zones_of_the_cluster_and_deleted_by_any_identifier()
    {
        using var world = new ApiWorld();
        var cluster = await world.ActiveClusterAsync();
        foreach (var zone in (string[])["eu-west-1c", "eu-north-1a", "eu-west-1"])
        {
            Assert.Contains(
                "Availability Zone",
                (await world.RefusedAsync("CreateHsm", new() { ["ClusterId"] = cluster, ["AvailabilityZone"] = zone })).Message,
                StringComparison.Ordinal
            );
        }

        world.Fleet.Refusal = "auto-join is off";
        Assert.Equal(
            "auto-join is off",
            (await world.RefusedAsync("CreateHsm", new() { ["ClusterId"] = cluster, ["AvailabilityZone"] = "eu-west-1b" })).Message
        );
        world.Fleet.Refusal = null;
        await world.CreateHsmAsync(cluster, "b");
        await world.SettleAsync();
        var hsms = (await world.DescribeAsync(cluster))["Hsms"]!.AsArray();
        Assert.Equal(["eu-west-1a subnet-0000000a", "eu-west-1b subnet-0000000b"], hsms.Select(hsm => $"{hsm!["AvailabilityZone"]} {hsm["SubnetId"]}"));

        Assert.Contains("required", (await world.RefusedAsync("DeleteHsm", new() { ["ClusterId"] = cluster })).Message, StringComparison.Ordinal);
        Assert.Equal(
            (string)hsms[0]!["HsmId"]!,
            (string)(await world.CallAsync("DeleteHsm", new() { ["ClusterId"] = cluster, ["EniIp"] = (string)hsms[0]!["EniIp"]! }))["HsmId"]!
        );
        Assert.Equal(
            (string)hsms[1]!["HsmId"]!,
            (string)(await world.CallAsync("DeleteHsm", new() { ["ClusterId"] = cluster, ["EniId"] = (string)hsms[1]!["EniId"]! }))["HsmId"]!
        );
    }
}
