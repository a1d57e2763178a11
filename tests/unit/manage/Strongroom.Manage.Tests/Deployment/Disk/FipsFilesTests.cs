using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class FipsFilesTests
{
    [Theory]
    [InlineData("/home/ana/fips.so", "below /home/")]
    [InlineData("/root/fips.so", "below /root/")]
    [InlineData("/tmp/fips.so", "below /tmp/")]
    [InlineData("/etc/shadow", "chmod o+r /etc/shadow")]
    public void File_that_a_service_cannot_read_is_found(string file, string cause) =>
        Assert.Contains(cause, FipsFiles.ExplainUnreadable(file), StringComparison.Ordinal);

    [Fact]
    public void Public_file_is_accepted() => Assert.Null(FipsFiles.ExplainUnreadable("/etc/passwd"));

    [Fact]
    public void Provider_of_the_machine_is_read_back_unless_its_file_is_damaged()
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder.Path);
        Assert.Null(FipsFiles.OfMachine(layout) ?? FipsFiles.Of(layout, HsmId.New()));

        new FipsFiles("/fips.so", "/fips.cnf").SaveForMachine(layout);
        Assert.Equal(["--fips-module", "/fips.so", "--fips-config", "/fips.cnf"], FipsFiles.OfMachine(layout)!.Options);

        new FipsFiles("/a", "/b", 4985).SaveForMachine(layout);
        Assert.Equal(["--fips-module", "/a", "--fips-config", "/b", "--fips-certificate", "4985"], FipsFiles.OfMachine(layout)!.Options);

        File.WriteAllText(folder["fips.json"], "{");
        Assert.Contains("is damaged", Assert.Throws<RefusalException>(() => FipsFiles.OfMachine(layout)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Folder_that_a_service_cannot_enter_is_found()
    {
        using var folder = new TemporaryDirectory();
        PrivateFile.Write(folder["fips.so"], "", PrivateFile.Everyone);
        using var file = File.OpenHandle(folder["fips.so"]);

        // Services can't see the temporary folder at all, so this uses another private folder that lists the file.
        var cause = FipsFiles.ExplainUnreadable($"/proc/self/fd/{file.DangerousGetHandle()}");

        Assert.EndsWith("chmod o+x /proc/self/fd", cause, StringComparison.Ordinal);
    }
}
