using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Processes;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class FileOwnerTests : EmptyDeployment
{
    [Fact]
    public void Find_follows_a_link_unless_it_is_told_not_to()
    {
        File.CreateSymbolicLink(At("link"), At("missing"));

        Assert.False(FileOwner.Find(At("link")).HasValue);
        Assert.Equal(UnixUser.Own, FileOwner.Find(At("link"), followsLink: false)!.Value.User);
    }
}
