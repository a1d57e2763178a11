using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Aws.Tests.Iam;

namespace Strongroom.Aws.Tests.Identities;

public sealed class SharedKeyUsesTests(IamWorld world) : IClassFixture<IamWorld>
{
    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch.AddDays(1);

    [Theory]
    [InlineData(-60, false)]
    [InlineData(14, false)]
    [InlineData(15, true)]
    public void Shared_use_is_replaced_only_by_one_that_is_15_minutes_newer(int minutes, bool isReplaced)
    {
        var shared = Merge(world.Api.Identities.Records.Read(), world.Api.Admin.Id, 0);
        Assert.Equal(isReplaced, shared.WritesTo(Merge(shared, world.Api.Admin.Id, minutes)) is not []);
    }

    [Fact]
    public void Sharing_needs_no_approval_and_keeps_no_use_of_a_deleted_key()
    {
        var before = world.Api.Identities.Records.Read();
        var writes = before.WritesTo(Merge(before, world.Api.Admin.Id, 0));
        Assert.True(ObservedRecords.Contains(Assert.Single(writes).Path));
        Assert.Null(RightsGain.Describe(before, writes));
        Assert.Empty(Merge(RecordSet.Empty.Apply(writes), world.Api.Admin.Id, 60).Folders);
    }

    private static RecordSet Merge(RecordSet all, string key, int minutes) =>
        SharedKeyUses.Merge(all, new Dictionary<string, AccessKeyUse> { [key] = new(Start.AddMinutes(minutes), "kms", "eu-west-1") });
}
