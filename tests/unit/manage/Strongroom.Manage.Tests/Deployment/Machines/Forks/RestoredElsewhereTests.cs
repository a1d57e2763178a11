using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Machines.Forks;

namespace Strongroom.Manage.Tests.Deployment.Machines.Forks;

public sealed class RestoredElsewhereTests
{
    // Each backup is its HSM and its epoch. This machine knows a and b.
    [Theory]
    [InlineData("", "")]
    [InlineData("a1 b2", "")]
    [InlineData("a1 x2", "x2 x")]
    [InlineData("b1 x2 y3 z3", "y3 y z")]
    [InlineData("a1 x2 b2", "")]
    [InlineData("x1 a2", "")]
    [InlineData("x1", "")]
    [InlineData("x2", "x2 x", 1UL)]
    [InlineData("x2", "", 2UL)]
    [InlineData("x1", "", 2UL)]
    [InlineData("x2 b2", "", 1UL)]
    [InlineData("", "", 1UL)]
    public void Only_strangers_in_the_newest_epoch_count(string backups, string found, ulong? reached = null)
    {
        (string, string, ulong)[] listed =
        [
            .. backups.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(text => (text, text[..1], (ulong)(text[1] - '0'))),
        ];

        Assert.Equal(found, string.Join(' ', RestoredElsewhere.FindUnknownHsms(listed, ["a", "b"], reached)));
    }

    [Theory]
    [InlineData(false, "", false)]
    [InlineData(true, "the repository does not answer", false)]
    [InlineData(true, "", true)]
    public void Repository_counts_as_read_only_after_a_whole_listing(bool isListed, string warning, bool isRead)
    {
        var layout = new Layout(Directory.CreateTempSubdirectory().FullName);
        var hsm = HsmId.New();
        var files = new HsmClusterFiles(layout, hsm);
        Directory.CreateDirectory(layout.Hsm(hsm));
        File.WriteAllText(layout.ControlSocket(hsm), "");
        files.WriteBackupWarning(warning);
        if (isListed)
        {
            files.WriteUnknownHsms([]);
        }

        Assert.Equal(isRead, files.HasReadRepository);
        Directory.Delete(layout.Root, recursive: true);
    }
}
