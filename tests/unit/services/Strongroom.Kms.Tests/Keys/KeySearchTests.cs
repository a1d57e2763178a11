using System.Text.Json.Nodes;
using Strongroom.Aws;

namespace Strongroom.Kms.Tests.Keys;

/// <summary>The filters of ListKeyDetails. Each test has its own region.</summary>
public sealed class KeySearchTests(KmsWorld world)
{
    [Fact]
    public async Task Search_pages_have_the_order_of_the_whole_list()
    {
        const string Region = "zz-north-5";
        string[] keys = [.. await Task.WhenAll(Enumerable.Range(0, 6).Select(_ => CreateAsync(Region, "Übergabe")))];
        await AliasAsync(Region, "alias/b", keys[0]);
        await AliasAsync(Region, "alias/a", keys[1]);
        await AliasAsync(Region, "alias/c", keys[1]);

        var all = await FindAsync(Region, text: null);

        Assert.Equal([keys[1], keys[0], .. keys[2..].Order(StringComparer.Ordinal)], all);
        Assert.Equal(all, await FindAsync(Region, "üBERG"));
        Assert.Equal(all, await FindAsync(Region, text: null, "Enabled"));
    }

    [Fact]
    public async Task Search_follows_changes_of_descriptions_aliases_and_states()
    {
        const string Region = "zz-north-6";
        var (first, second) = (await CreateAsync(Region, "old text"), await CreateAsync(Region, ""));
        await AliasAsync(Region, "alias/moving", first);
        Assert.Equal([first], await FindAsync(Region, "moving"));

        await CallAsync(Region, "UpdateKeyDescription", new() { ["KeyId"] = first, ["Description"] = "new text" });
        await CallAsync(Region, "UpdateAlias", new() { ["AliasName"] = "alias/moving", ["TargetKeyId"] = second });
        await CallAsync(Region, "DisableKey", new() { ["KeyId"] = second });

        Assert.Empty(await FindAsync(Region, "old text"));
        Assert.Equal([first], await FindAsync(Region, "new text"));
        Assert.Equal([second], await FindAsync(Region, "moving"));
        Assert.Equal([second], await FindAsync(Region, text: null, "Disabled"));
        await CallAsync(Region, "DeleteAlias", new() { ["AliasName"] = "alias/moving" });
        Assert.Empty(await FindAsync(Region, "moving"));
    }

    [Fact]
    public async Task Tags_match_exactly()
    {
        const string Region = "zz-north-7";
        var (seven, seventy) = (await TaggedAsync("team", "team7"), await TaggedAsync("team", "team70"));
        var odd = await TaggedAsync("x=y", "z=");
        (string Text, string[] Keys)[] rows =
        [
            ("team=team7", [seven]),
            ("team7", [seven]),
            ("team", [seven, seventy]),
            ("team=", [seven, seventy]),
            ("x=y=z=", [odd]),
            ("team=team", []),
            ("eam=team7", []),
            ("Team=team7", []),
        ];
        foreach (var (text, keys) in rows)
        {
            Assert.Equal((text, string.Join(' ', keys.Order(StringComparer.Ordinal))), (text, string.Join(' ', await FindAsync(Region, text))));
        }

        async Task<string> TaggedAsync(string name, string value)
        {
            var tags = new JsonArray(new JsonObject { ["TagKey"] = name, ["TagValue"] = value });
            return (await CallAsync(Region, "CreateKey", new() { ["Tags"] = tags }))["KeyMetadata"]!["KeyId"]!.ToString();
        }
    }

    [Theory]
    [InlineData(null, "OK", 1)]
    [InlineData("SELF", "OK", 1)]
    [InlineData("OTHER_ACCOUNTS_VIA_RAM SELF", "OK", 1)]
    [InlineData("OTHER_ACCOUNTS_VIA_RAM", "OK", 0)]
    [InlineData("ANYBODY", "ValidationException", 0)]
    public async Task ListKeys_has_the_own_keys_only_when_their_owner_is_asked_for(string? owners, string result, int count)
    {
        await world.KeyAsync();
        var request = new JsonObject
        {
            ["Limit"] = 1,
            ["ResourceOwners"] = owners is null ? null : Members.Array(owners.Split(' ').Select(one => (JsonNode)one)),
        };
        var answer = await world.CallAsync("ListKeys", Members.Compact(request));
        Assert.Equal((result, count), (answer.Result, result == "OK" ? answer.Ok["Keys"]!.AsArray().Count : 0));
    }

    [Theory]
    [InlineData("Name", 1)]
    [InlineData("State", 2)]
    [InlineData("Type", 3)]
    [InlineData("LastUsed", 4)]
    [InlineData("Rotation", 5)]
    public async Task Order_uses_only_what_the_caller_may_read(string column, int number)
    {
        var (region, lister) = (
            $"zs-west-{number}",
            world.AddUser($"sorter{number}", """{"Statement":{"Effect":"Allow","Action":"kms:ListKeys","Resource":"*"}}""")
        );
        var low = await CreateAsync(region, "");
        var input = column == "Type" ? new JsonObject { ["KeySpec"] = "HMAC_256", ["KeyUsage"] = "GENERATE_VERIFY_MAC" } : [];
        var high = (await CallAsync(region, "CreateKey", input))["KeyMetadata"]!["KeyId"]!.ToString();
        await (
            column switch
            {
                "Name" => AliasAsync(region, "alias/z", low),
                "State" => CallAsync(region, "DisableKey", new() { ["KeyId"] = low }),
                "LastUsed" => CallAsync(region, "Encrypt", new() { ["KeyId"] = high, ["Plaintext"] = "aGk=" }),
                "Rotation" => CallAsync(region, "EnableKeyRotation", new() { ["KeyId"] = high }),
                _ => Task.CompletedTask,
            }
        );

        var byId = new[] { low, high }.Order(StringComparer.Ordinal).ToArray();
        Assert.Equal((high, low), (await SecondAsync(world.Admin, false), await SecondAsync(world.Admin, true)));
        Assert.Equal((byId[1], byId[column == "Name" ? 0 : 1]), (await SecondAsync(lister, false), await SecondAsync(lister, true)));

        async Task<string> SecondAsync(Aws.Identities.AccessKey who, bool isDescending)
        {
            var page = (
                await world.CallAsync(
                    who,
                    "ListKeyDetails",
                    new()
                    {
                        ["SortBy"] = column,
                        ["Descending"] = isDescending,
                        ["Offset"] = 1,
                    },
                    region
                )
            ).Ok;
            Assert.Equal(2, (int)page["Count"]!);
            return Assert.Single(page["Keys"]!.AsArray())!["KeyId"]!.ToString();
        }
    }

    // Reads pages of one key each.
    private async Task<List<string>> FindAsync(string region, string? text, string? state = null)
    {
        var (found, next) = (new List<string>(), (string?)null);
        do
        {
            var request = new JsonObject
            {
                ["Text"] = text,
                ["KeyState"] = state,
                ["Limit"] = 1,
                ["NextToken"] = next,
            };
            var page = await CallAsync(region, "ListKeyDetails", Members.Compact(request));
            found.AddRange(page["Keys"]!.AsArray().Select(key => key!["KeyId"]!.ToString()));
            next = (string?)page["NextToken"];
        } while (next is not null);

        return found;
    }

    private async Task<string> CreateAsync(string region, string description) =>
        (await CallAsync(region, "CreateKey", new() { ["Description"] = description }))["KeyMetadata"]!["KeyId"]!.ToString();

    private Task<JsonObject> AliasAsync(string region, string name, string key) =>
        CallAsync(region, "CreateAlias", new() { ["AliasName"] = name, ["TargetKeyId"] = key });

    private async Task<JsonObject> CallAsync(string region, string operation, JsonObject input) => (await world.CallAsync(operation, input, region)).Ok;
}
