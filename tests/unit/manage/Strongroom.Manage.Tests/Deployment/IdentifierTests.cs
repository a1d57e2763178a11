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
}
