using Strongroom.Migration.KmsKeys;

namespace Strongroom.Manage.Tests.Migration;

public sealed class PolicyOrderTests
{
    private const string Allow = "'Effect': 'Allow', 'Resource': '*'";
    private const string Deny = "'Effect': 'Deny', 'Resource': '*'";
    private const string Ana = "'Principal': {'AWS': 'ana'}";
    private const string Both = "'Principal': {'AWS': ['ana', 'ben']}";
    private const string Decrypt = "'Action': 'kms:Decrypt'";
    private const string All = "'Action': 'kms:*'";
    private const string Red = "'Condition': {'StringEquals': {'team': 'red'}}";
    private const string Default = $"{{{Allow}, {Ana}, {All}}}";

    [Theory]
    [InlineData($"{{{Allow}, {Ana}, {Decrypt}}}", Default)]
    [InlineData(Default, $"{{{Allow}, {Both}, {All}}}")]
    [InlineData($"{{{Allow}, {Ana}, {All}, {Red}}}", Default)]
    [InlineData(Default, $"{Default}, {{{Allow}, {Both}, {Decrypt}}}")]
    [InlineData($"{Default}, {{{Deny}, {Ana}, {Decrypt}}}", Default)]
    [InlineData($"{Default}, {{{Deny}, {Both}, {All}}}", $"{Default}, {{{Deny}, {Ana}, {Decrypt}}}")]
    [InlineData($"{Default}, {{{Deny}, {Ana}, {Decrypt}}}", $"{Default}, {{{Deny}, {Ana}, {Decrypt}, {Red}}}")]
    public void IsWithin_holds_only_from_the_stricter_to_the_looser_policy(string stricter, string looser) =>
        Assert.Equal((true, false), Compare(stricter, looser));

    [Theory]
    [InlineData($"{{{Allow}, {Ana}, {Decrypt}}}", $"{{{Allow}, {Ana}, 'Action': 'kms:Encrypt'}}")]
    [InlineData($"{{{Allow}, {Ana}, {Decrypt}}}", $"{{{Allow}, {Ana}, 'NotAction': 'kms:Decrypt'}}")]
    [InlineData(Default, $"{{{Allow}, 'NotPrincipal': {{'AWS': 'ana'}}, {All}}}")]
    [InlineData(Default, $"{{{Allow}, 'Principal': {{'Service': 'ana'}}, {All}}}")]
    [InlineData($"{{{Allow}, {Ana}, {All}, {Red}}}", $"{{{Allow}, {Ana}, {All}, 'Condition': {{'StringNotEquals': {{'team': 'red'}}}}}}")]
    [InlineData(Default, "{ cut")]
    public void IsWithin_is_false_when_each_policy_may_allow_something_else(string one, string other) => Assert.Equal((false, false), Compare(one, other));

    [Fact]
    public void IsWithin_ignores_the_spelling() =>
        Assert.Equal((true, true), Compare(Default, $"{{'Sid': 'x', 'Action': ['KMS:*'], 'Principal': {{'AWS': ['ana']}}, {Allow}}}"));

    private static (bool, bool) Compare(string one, string other)
    {
        static string Policy(string statements) => $"{{'Version': '2012-10-17', 'Statement': [{statements}]}}".Replace('\'', '"');
        return (PolicyOrder.AllowsNoMoreThan(Policy(one), Policy(other)), PolicyOrder.AllowsNoMoreThan(Policy(other), Policy(one)));
    }
}
