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
        Assert.Contains(cause, FipsFiles.FindHidden(file), StringComparison.Ordinal);

    [Fact]
    public void Public_file_is_accepted() => Assert.Null(FipsFiles.FindHidden("/etc/passwd"));
}
