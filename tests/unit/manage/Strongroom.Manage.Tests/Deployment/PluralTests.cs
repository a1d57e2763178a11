using Strongroom.Deployment;

namespace Strongroom.Manage.Tests.Deployment;

public sealed class PluralTests
{
    [Theory]
    [InlineData(0, "0 keys", "0 keys are")]
    [InlineData(1, "1 key", "1 key is")]
    [InlineData(21, "21 keys", "21 keys are")]
    public void Of_uses_the_singular_only_for_one(int count, string noun, string withVerb)
    {
        Assert.Equal(noun, Plural.Of(count, "key"));
        Assert.Equal(withVerb, Plural.Of(count, "key is", "keys are"));
    }
}
