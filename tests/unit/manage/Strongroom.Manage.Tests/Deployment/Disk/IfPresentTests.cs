using Strongroom.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class IfPresentTests : EmptyDeployment
{
    [Fact]
    public void Missing_or_unreadable_path_is_not_an_error()
    {
        IfPresent.DeleteFile(At("missing/file"));
        IfPresent.DeleteFolder(At("missing"));

        Assert.Null(IfPresent.ReadTextIfReadable(At("missing")));
        Assert.Null(IfPresent.ReadTextIfReadable(Layout.Root));
    }

    [Fact]
    public void Lists_have_only_matching_names_and_a_folder_is_deleted_with_its_content()
    {
        var file = Put("folder/one.txt");
        Put("folder/two.txt");
        Put("folder/one/inner");
        Put("folder/two/inner");

        Assert.Equal(file, Assert.Single(IfPresent.ListFiles(At("folder"), "one*")));
        Assert.Equal(At("folder/one"), Assert.Single(IfPresent.ListFolders(At("folder"), "one*")));
        IfPresent.DeleteFolder(At("folder"));
        Assert.False(Has("folder"));
    }
}
