using Strongroom.Kms.Records;

namespace Strongroom.Kms.Tests.Grants;

/// <summary>Finding the grants of a key that may apply to a request.</summary>
public sealed class KeyGrantsTests
{
    private static readonly Dictionary<string, string> Red = new() { ["team"] = "red" },
        RedAndLarge = new() { ["Size"] = "large", ["TEAM"] = "red" },
        Blue = new() { ["team"] = "blue" };

    [Fact]
    public void Request_matches_grants_for_its_encryption_context_and_grants_for_any_context()
    {
        GrantRecord[] all =
        [
            Grant("any"),
            Grant("red", Red),
            Grant("red, large", RedAndLarge),
            Grant("subset", subset: Red),
            Grant("blue", Blue),
            Grant("nothing", []),
        ];
        var grants = all.Aggregate(KeyGrants.None, (some, grant) => some.With(grant)).With(Grant("red", Red));
        Assert.Equal(["any", "nothing"], Found([]));
        Assert.Equal(["any", "nothing", "red", "subset"], Found(Red));
        Assert.Equal(["any", "blue", "nothing"], Found(Blue));
        Assert.Equal(["any", "nothing", "red", "red, large", "subset"], Found(RedAndLarge));

        grants = grants.Without("subset").Without("any").Without("who");
        Assert.Equal(["nothing", "red"], Found(Red));
        Assert.Equal(4, grants.ForGrantee("app").Count);
        Assert.Empty(grants.ForGrantee("other", Red));

        string[] Found(Dictionary<string, string> context) => [.. grants.ForGrantee("app", context).Select(grant => grant.Id).Order()];
    }

    private static GrantRecord Grant(string id, Dictionary<string, string>? equal = null, Dictionary<string, string>? subset = null) =>
        new(KmsWorld.Region, "key", id, "app", ["Encrypt"], "account", default) { ContextEquals = equal, ContextSubset = subset };
}
