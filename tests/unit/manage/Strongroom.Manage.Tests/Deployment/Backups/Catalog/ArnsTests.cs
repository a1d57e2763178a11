using Strongroom.Aws;
using Strongroom.Deployment.Backups.Catalog;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Catalog;

public sealed class ArnsTests
{
    [Fact]
    public void Backup_has_the_partition_of_its_region() =>
        Assert.Equal($"arn:aws-cn:cloudhsm:cn-north-1:{Account}:backup/{IdOf('a')}", (Entry('a') with { Region = "cn-north-1" }).Arn);

    [Theory]
    [InlineData("aws", "cn-north-1", "aws-cn")]
    [InlineData("aws-cn", Region, "aws")]
    public void ARN_gets_the_partition_of_the_call(string given, string region, string expected) =>
        Assert.Equal($"arn:{expected}:cloudhsm", Arns.InPartitionOf(CallOf(Account, region), $"arn:{given}:cloudhsm"));

    [Theory]
    [InlineData(Account, Region, true)]
    [InlineData("000000000002", Region, false)]
    [InlineData(Account, "xx-east-2", false)]
    public void Resources_belong_only_to_calls_of_their_account_and_region(string account, string region, bool belongs)
    {
        Assert.Equal(belongs, Owner.BelongsTo(CallOf(account, region)));
        Assert.Equal(belongs, Entry('a').BelongsTo(CallOf(account, region)));
    }

    // Callers keep these ids, so they must not change between releases.
    [Fact]
    public void Network_ids_depend_only_on_kind_and_owner()
    {
        Assert.Equal("vpc-a91552e142749aefc", Arns.NetworkId("vpc", "owner"));
        Assert.Equal(new ZoneSubnet("a", "subnet-664c311d667e96fba"), ZoneSubnet.Of("000000000002", "xx-east-2", "a"));
    }

    private static AwsCall CallOf(string account, string region) =>
        new("DescribeBackups", [], new Caller(account, $"arn:aws:iam::{account}:user/alice", "AIDA"), region, "");
}
