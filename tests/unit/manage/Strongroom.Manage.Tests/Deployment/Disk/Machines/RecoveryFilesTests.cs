using Strongroom.Deployment.Disk.Machines;

namespace Strongroom.Manage.Tests.Deployment.Disk.Machines;

public sealed class RecoveryFilesTests : EmptyDeployment
{
    [Fact]
    public void MarkHsm_writes_the_file_that_the_hsm_looks_for()
    {
        Directory.CreateDirectory(Layout.Hsm(First.Id));

        RecoveryFiles.MarkHsm(Layout, First);

        Assert.Equal("recovered", Names($"hsms/{HsmA}"));
    }
}
