using Strongroom.Deployment.Disk.Processes;

namespace Strongroom.Manage.Tests.Deployment.Disk.Processes;

public sealed class UnitOverridesTests : EmptyDeployment
{
    [Fact]
    public void Only_the_operators_files_of_the_service_are_found()
    {
        var overrides = new UnitOverrides("strongroom@one", At("etc"));
        Assert.Null(overrides.Credential);
        Assert.Empty(overrides.Copies);
        var credential = Put("etc/strongroom-one.cred");
        var copy = Put("etc/systemd/system/strongroom@.service");
        var dropIn = Put("etc/systemd/system/strongroom@one.service.d/own.conf", "[Service]\nEnvironment = A=1\n");
        Put("etc/systemd/system/strongroom@one.service.d/own.old", "User=old\n");
        File.CreateSymbolicLink(At("etc/systemd/system/strongroom.service"), Put("etc/systemd/system/other.service"));

        Assert.Equal(credential, overrides.Credential);
        Assert.Equal(copy, Assert.Single(overrides.Copies));
        Assert.Equal((dropIn, "Environment", "A=1"), Assert.Single(overrides.ReadDropIns()));
        Assert.Equal(credential, SystemdFiles.FindCredential(At("etc"), "strongroom-one.cred"));
        Assert.Null(SystemdFiles.FindCredential(At("etc"), "missing"));
    }
}
