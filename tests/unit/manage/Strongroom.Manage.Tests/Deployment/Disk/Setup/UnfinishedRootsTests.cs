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

    [Fact]
    public void Lock_neither_sets_nor_removes_the_mark()
    {
        using (UnfinishedRoots.Lock(Layout.Ceremony))
        {
            Assert.False(UnfinishedRoots.AreIn(Layout.Ceremony));
            Refused("Another command is creating", () => UnfinishedRoots.Begin(Layout.Ceremony, []));
        }

        Put("ceremony/unfinished-roots", "incomplete");
        UnfinishedRoots.Lock(Layout.Ceremony).Dispose();

        Assert.True(UnfinishedRoots.AreIn(Layout.Ceremony));
    }

    [Fact]
    public void Missing_folder_is_not_reported_as_another_command() => Assert.Throws<DirectoryNotFoundException>(() => UnfinishedRoots.Lock(At("missing")));
}
