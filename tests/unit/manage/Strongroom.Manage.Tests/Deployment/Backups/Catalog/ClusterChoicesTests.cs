using Strongroom.Aws.Records;
using Strongroom.Deployment.Backups.Catalog;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Catalog;

public sealed class ClusterChoicesTests
{
    private static readonly RecordSet Stored = SharedChoices
        .Share(
            ApiRecord.Empty.With(Owner with { HsmType = "hsm1.medium", RetentionDays = 30, Tags = [new("key", "stored")], Subnets = [new("b", "stored")] }),
            Cluster,
            RecordSet.Empty
        )
        .Shared;

    [Theory]
    [InlineData(true, false, "hsm1.medium 90 stored,only a=local,b=stored")]
    [InlineData(false, false, "hsm2m.medium 90 stored,only b=local,a=local")]
    [InlineData(true, true, "hsm1.medium 30 stored a=local,b=stored")]
    [InlineData(false, true, "hsm1.medium 30 stored b=local,a=local")]
    public void Stored_choices_are_followed_or_combined_and_the_creator_keeps_its_subnets(bool isAdopted, bool wasShared, string expected)
    {
        var local = Owner with
        {
            IsAdopted = isAdopted,
            Sharing = wasShared ? new SharingMark() : null,
            Tags = [new("key", "local"), new("other", "only")],
            Subnets = [new("b", "local"), new("a", "local")],
        };

        var followed = SharedChoices.Follow(ApiRecord.Empty.With(local), Cluster, Stored);
        var result = SharedChoices.Share(followed, Cluster, Stored).Record.Clusters[0];

        var tags = string.Join(',', result.Tags.Select(tag => tag.Value));
        var subnets = string.Join(',', result.Subnets.Select(subnet => $"{subnet.Zone}={subnet.Subnet}"));
        Assert.Equal(expected, $"{result.HsmType} {result.RetentionDays} {tags} {subnets}");
    }

    [Theory]
    [InlineData(true, true, 7, 30)]
    [InlineData(true, true, 31, 31)]
    [InlineData(true, false, 7, 90)]
    [InlineData(false, true, 7, 7)]
    public void Quorum_undoes_a_shorter_retention_of_one_machine(bool hasQuorum, bool isStored, int days, int expected)
    {
        var shared = isStored ? Stored : RecordSet.Empty;
        var record = ApiRecord.Empty.With(Owner with { RetentionDays = days });

        var approved = SharedChoices.UndoUnapprovedRetention(record, Cluster, hasQuorum ? shared.Apply([new("cluster/quorum", [1])]) : shared);

        Assert.Equal(expected, approved.Clusters[0].RetentionDays);
    }
}
