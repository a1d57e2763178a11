using Strongroom.Deployment.Backups.TestRestore;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Manage.Tests.Deployment.Backups.TestRestore;

public sealed class TrialHsmTests
{
    // No supervisor runs here, so only the new test can remove the folder.
    [Fact]
    public async Task Test_begins_with_an_empty_folder_after_a_killed_test()
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder.Path);
        var killed = new TrialHsmFolder(layout);
        Directory.CreateDirectory(killed.State);
        await using var hsm = new TrialHsm(layout, TimeProvider.System);

        await hsm.PrepareAsync();

        Assert.Empty(Directory.GetFileSystemEntries(hsm.Folder));
    }
}
