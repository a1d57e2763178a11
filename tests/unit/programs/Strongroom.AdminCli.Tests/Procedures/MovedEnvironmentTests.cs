using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clients;

namespace Strongroom.AdminCli.Tests.Procedures;

/// <summary>This test is here because it needs the PKCS#11 library's file beside the programs.</summary>
public sealed class MovedEnvironmentTests
{
    [Fact]
    public void WritePaths_updates_a_moved_file_of_an_earlier_release_once()
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder.Path);
        layout.Create();
        File.WriteAllText(layout.EnvironmentFile, "export A=1\nexport STRONGROOM_DIR='/it'\\''s old'\nexport B=2\n");
        Assert.Equal("/it's old", ShellEnvironment.FindRoot(layout));

        ShellEnvironment.WritePaths(layout);
        ShellEnvironment.WritePaths(layout);

        string[] expected = ["export A=1", .. ShellEnvironment.FirstLines(layout).SkipLast(1), "export B=2"];
        Assert.Equal(expected, File.ReadAllLines(layout.EnvironmentFile));
    }
}
