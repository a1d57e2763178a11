using Strongroom.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class DurableCopyTests : EmptyDeployment
{
    [Fact]
    public async Task Copy_is_private_and_replaces_a_longer_one()
    {
        await DurableCopy.WriteAsync(Put("source", "a long text"), At("copy"), Cancel);
        await DurableCopy.WriteAsync(Put("source", "short"), At("copy"), Cancel);

        Assert.Equal(("short", PrivateFile.OwnerOnly), (Text("copy"), File.GetUnixFileMode(At("copy"))));
    }
}
