using System.Text.Json.Nodes;
using Strongroom.Deployment.Clusters.Settings.Merging;

namespace Strongroom.Manage.Tests.Deployment.Clusters.Settings.Merging;

public sealed class SharedValueTests
{
    [Theory]
    [InlineData("stored", 3, true, 3)]
    [InlineData("stored", 5, false, 5)]
    [InlineData("stored", 5, true, 6)]
    [InlineData("other", 2, true, 4)]
    [InlineData("other", 3, false, 4)]
    [InlineData("other", 4, false, 4)]
    [InlineData("other", 5, true, 6)]
    public void Revision_grows_only_for_a_value_that_is_new(string json, long known, bool isNew, long revision) =>
        Assert.Equal(new SharedValue("name", json, revision), SharedValue.CreateSuccessor(new("name", "stored", 3), known, isNew, "name", json));

    [Fact]
    public void Json_has_sorted_members_at_each_depth_and_is_not_printed()
    {
        var json = SharedValue.JsonOf(JsonNode.Parse("""{"b":[2,{"d":1,"c":2}],"a":{"f":1,"e":null}}"""));

        Assert.Equal("""{"a":{"e":null,"f":1},"b":[2,{"c":2,"d":1}]}""", json);
        Assert.Equal("name", new SharedValue("name", json, 1).ToString());
    }
}
