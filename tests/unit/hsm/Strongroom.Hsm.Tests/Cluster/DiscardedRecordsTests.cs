namespace Strongroom.Hsm.Tests.Cluster;

public sealed class DiscardedRecordsTests
{
    [Theory]
    [InlineData("module/login-cutoff", false)]
    [InlineData("module/of-a-later-release", false)]
    [InlineData("module/requests/1", true)]
    [InlineData("module/newest-request", true)]
    [InlineData("module/passwords/alice", true)]
    [InlineData("module/trail/a", true)]
    public void Damaged_record_can_be_discarded_only_if_its_loss_permits_nothing(string path, bool canLose) =>
        Assert.Equal(canLose, new RecordFollower(null!, null!, default!).CanLose(path));
}
