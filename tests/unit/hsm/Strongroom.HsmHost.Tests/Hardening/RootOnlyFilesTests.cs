using System.Diagnostics;

namespace Strongroom.HsmHost.Hardening;

[SystemTest(Needs.Root)]
public sealed class RootOnlyFilesTests
{
    [Theory]
    [InlineData(":", null)]
    [InlineData("chmod 1777 a", null)]
    [InlineData("mv a/b/file other; ln -s ../../other a/b/file", null)]
    [InlineData("chmod o+w a", "a")]
    [InlineData("chmod g+w a/b", "a/b")]
    [InlineData("chmod g+w a/b/file", "a/b/file")]
    [InlineData("chown nobody a", "a")]
    [InlineData("chown nobody a/b/file", "a/b/file")]
    [InlineData("rm a/b/file", "a/b/file")]
    [InlineData("mkdir -m 777 open; mv a/b open; ln -s ../open/b a/b", "open")]
    [InlineData("mv a/b c; ln -s ../c a/b; chown -h nobody a/b", "a/b")]
    [InlineData("rm a/b/file; ln -s file a/b/file", "a/b/file")]
    public void Each_part_of_the_path_counts(string change, string? changeable)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can create root's files");
        using var folder = new TestFolder();
        using var shell = Process.Start(
            new ProcessStartInfo("bash", ["-ec", $"umask 022; mkdir -p a/b; touch a/b/file; {change}"]) { WorkingDirectory = folder.Path }
        )!;
        shell.WaitForExit();

        Assert.Equal(changeable is null ? null : folder.File(changeable), RootOnlyFiles.FindChangeable(folder.File("a/b/file")));
    }
}
