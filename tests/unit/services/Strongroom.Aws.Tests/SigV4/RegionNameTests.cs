using Strongroom.Aws.SigV4;

namespace Strongroom.Aws.Tests.SigV4;

/// <summary>The regions that a client can sign requests for. Their names are also used as folder names.</summary>
public sealed class RegionNameTests
{
    [Theory]
    [InlineData("eu-west-1", true)]
    [InlineData("ap-southeast-2", true)]
    [InlineData("us-gov-west-1", true)]
    [InlineData("us-isob-east-1", true)]
    [InlineData("eusc-de-east-1", true)]
    [InlineData("eu-nowhere-1", false)]
    [InlineData("eu-west-1/..", false)]
    [InlineData("eu-west-1\n", false)]
    [InlineData("", false)]
    public void Regions_of_all_AWS_partitions_are_valid(string region, bool isValid) => Assert.Equal(isValid, RegionName.IsValid(region));
}
