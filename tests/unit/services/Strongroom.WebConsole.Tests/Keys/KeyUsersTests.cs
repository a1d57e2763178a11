using System.Text.Json.Nodes;
using Strongroom.WebConsole.Keys;

namespace Strongroom.WebConsole.Tests.Keys;

public sealed class KeyUsersTests
{
    private const string Head = "{'Sid':'Allow use of the key','Effect':'Allow','Resource':'*',",
        Signs = Head + "'Action':['kms:Sign'],",
        Added = Signs + "'Principal':{'AWS':['new']}}";

    [Theory]
    [InlineData(Signs + "'Principal':{'AWS':'old'}}", Signs + "'Principal':{'AWS':['old','new']}}")]
    [InlineData("[" + Added + "]", Added)]
    [InlineData(Signs + "'Principal':'*'}", null)]
    [InlineData(Signs + "'Principal':{'AWS':'old'},'Condition':{}}", null)]
    [InlineData(Head + "'Action':['kms:*'],'Principal':{'AWS':'old'}}", null)]
    [InlineData("{'Sid':'Allow use of the key','Effect':'Deny','Resource':'*','Action':['kms:Sign'],'Principal':{'AWS':'old'}}", null)]
    public void User_joins_only_a_statement_that_nobody_has_edited(string before, string? after)
    {
        var policy = KeyUsers.Add(PolicyOf(before).ToJsonString(), ["new"], ["kms:Sign"]);
        Assert.True(JsonNode.DeepEquals(PolicyOf($"[{after ?? $"{before},{Added}"}]"), JsonNode.Parse(policy)), policy);
    }

    private static JsonNode PolicyOf(string statements) => JsonNode.Parse($"{{'Id':'kept','Statement':{statements}}}".Replace('\'', '"'))!;
}
