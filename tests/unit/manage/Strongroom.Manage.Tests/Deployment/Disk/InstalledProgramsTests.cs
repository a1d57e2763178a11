using Strongroom.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class InstalledProgramsTests : EmptyDeployment
{
    [Fact]
    public void FindLostTarget_names_the_program_only_when_its_link_leads_nowhere()
    {
        Assert.Null(InstalledPrograms.FindBrokenLinkTarget(Layout));

        File.CreateSymbolicLink(At("bin/strongroom"), "../release/strongroom");
        Assert.Equal("../release/strongroom", InstalledPrograms.FindBrokenLinkTarget(Layout));

        Put("release/strongroom");
        Assert.Null(InstalledPrograms.FindBrokenLinkTarget(Layout));
    }
}
