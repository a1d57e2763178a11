using Strongroom.Aws.Policies;

namespace Strongroom.Aws.Tests.Policies;

/// <summary>A new policy must be Unicode. A stored one that is not can still be read and shown.</summary>
public sealed class PolicyTextTests
{
    [Theory]
    [InlineData("a", @"\ud800", false)]
    [InlineData("a", @"x\udc00", false)]
    [InlineData(@"\ud800x", "a", false)]
    [InlineData("a", @"\ud83d\ude00", true)]
    [InlineData("a", @"\\ud800", true)]
    public void Half_a_surrogate_pair_is_refused_only_in_new_policies(string id, string sid, bool isUnicode)
    {
        var (user, key) = (Document(""" "Resource":"*" """), Document(""" "Resource":"*","Principal":"*" """));
        var trust = Document(""" "Principal":"*" """);
        Func<object>[] checks =
        [
            Policy.Parse(user).RequireValidAsNew,
            () => ResourcePolicy.Parse(key, ResourcePolicy.MaxKeyPolicyLength).RequireValidAsNew("kms"),
            () => ResourcePolicy.ParseAboutItself(trust, ResourcePolicy.MaxKeyPolicyLength).RequireValidAsNew("kms"),
            () => ResourcePolicy.ParseNewTrust(trust),
        ];

        Assert.All(checks, check => Assert.Equal(isUnicode ? null : typeof(PolicyException), Record.Exception(check)?.GetType()));
        Assert.Equal(isUnicode, PolicyText.Format(key) != key);

        string Document(string rest) => $$"""{"Id":"{{id}}","Statement":[{"Sid":"{{sid}}","Effect":"Allow","Action":"*",{{rest}}}]}""";
    }
}
