using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class EndpointFilesTests
{
    [Fact]
    public void Read_returns_the_record_that_was_written()
    {
        using var folder = new TemporaryDirectory();
        var files = new EndpointFiles(new Layout(folder.Path));
        var record = new EndpointRecord(EndpointRecord.CurrentFormat, "127.0.0.1", 2226, "xx-central-1", PlainHttp: false);
        Directory.CreateDirectory(files.Folder);

        files.Write(record);

        Assert.Equal(record, files.Read());
    }
}
