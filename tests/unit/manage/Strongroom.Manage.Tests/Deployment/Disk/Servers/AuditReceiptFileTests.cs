using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Manage.Tests.Deployment.Disk.Servers;

public sealed class AuditReceiptFileTests : EmptyDeployment
{
    [Fact]
    public void Receipt_names_the_last_segment_that_was_read_back_until_it_is_deleted()
    {
        var receipt = new AuditReceiptFile(Layout, First);
        receipt.Delete();
        var stored = Put($"hsms/{HsmA}/audit/segment-00000001.log.gz", "123");
        Put($"hsms/{HsmA}/audit/segment-00000002.log.gz");

        receipt.Write(path => path == stored);
        Assert.Equal("segment-00000001.log.gz 3", Text($"hsms/{HsmA}/audit/in-repository"));

        receipt.Delete();
        Assert.False(Has($"hsms/{HsmA}/audit/in-repository"));
    }
}
