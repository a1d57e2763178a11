using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.Manage.Tests.Deployment.Disk.Setup;

public sealed class UnfinishedRootsTests : EmptyDeployment
{
    [Theory]
    [InlineData(true, "notes")]
    [InlineData(false, "notes root.key root.key.7.new")]
    public void Begin_deletes_the_files_only_after_an_interrupted_run(bool wasMarked, string left)
    {
        using (var first = UnfinishedRoots.Begin(Layout.Ceremony, ["root.key"]))
        {
            Refused("Another command is changing", () => UnfinishedRoots.Lock(Layout.Ceremony));
            Array.ForEach(["notes", "root.key", "root.key.7.new"], name => Put($"ceremony/{name}"));
            if (wasMarked)
            {
                first.Mark();
            }
        }

        Assert.Equal(wasMarked, UnfinishedRoots.AreIn(Layout.Ceremony));
        using (var second = UnfinishedRoots.Begin(Layout.Ceremony, ["root.key"]))
        {
            second.Finish();
        }

        Assert.Equal(left, Names("ceremony"));
    }
}
