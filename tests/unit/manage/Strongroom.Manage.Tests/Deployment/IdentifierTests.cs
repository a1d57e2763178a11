using System.Text.RegularExpressions;
using Strongroom.Deployment;

namespace Strongroom.Manage.Tests.Deployment;

public sealed class IdentifierTests
{
    [Fact]
    public void New_ids_have_the_format_of_AWS()
    {
        for (var i = 0; i < 1000; i++)
        {
            Assert.Matches(new Regex("^cluster-[2-7a-zA-Z]{11,16}$"), ClusterId.New().Value);
            Assert.Matches(new Regex("^hsm-[2-7a-zA-Z]{11,16}$"), HsmId.New().Value);
        }
    }

    [Theory]
    [InlineData("cluster-short")]
    [InlineData("cluster-abcdefghij1")]
    [InlineData("cluster-../../../etc")]
    [InlineData("cluster-abcdefghijk\n")]
    [InlineData("hsm-abcdefghijk")]
    [InlineData("")]
    public void An_invalid_cluster_id_is_refused(string text) => Assert.Throws<RefusalException>(() => ClusterId.Parse(text));

    [Theory]
    [InlineData("", "azAZ2345677", true)]
    [InlineData("", "abcdefghijklmnop", true)]
    [InlineData("", "abcdefghij", false)]
    [InlineData("", "abcdefghijklmnopq", false)]
    [InlineData("", "abcdefghij1", false)]
    [InlineData("", "abcdefghij8", false)]
    [InlineData("", "abcdefghijk\n", false)]
    [InlineData("a", "abcdefghijk", false)]
    public void All_checks_accept_the_same_ids(string before, string name, bool isValid)
    {
        Assert.Equal(isValid, ResourceName.IsValid($"{before}hsm-{name}", "hsm-"));
        Assert.Equal(isValid, Record.Exception(() => HsmId.Parse($"{before}hsm-{name}")) is null);
        Assert.Equal(isValid, Record.Exception(() => ClusterId.Parse($"{before}cluster-{name}")) is null);
        Assert.False(ResourceName.IsValid($"key-{name}", "hsm-"));
    }

    [Fact]
    public void New_names_differ_and_have_no_upper_case()
    {
        var names = Enumerable.Range(0, 100).Select(_ => ResourceName.Generate()).ToList();

        Assert.Distinct(names);
        Assert.All(names, name => Assert.Matches("^[2-7a-z]{11}$", name));
    }
}
