using System.Security.Cryptography;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.Manage.Tests.Deployment.Disk.Setup;

public sealed class PodVolumeTests : EmptyDeployment
{
    private PodVolume Volume => new(new Layout(At("volume/dir")));

    [Fact]
    public void Admission_is_kept_until_the_pod_is_set_up()
    {
        Directory.CreateDirectory(At("volume"));
        var expected = (At("volume/admission"), Convert.ToHexStringLower(SHA256.HashData("second"u8)));

        Volume.KeepAdmission("first");
        Assert.Equal(expected, Volume.KeepAdmission("second"));
        Assert.Equal(expected, Volume.KeepAdmission(null));
        Assert.False(Volume.IsSetUp);

        Volume.MarkAsSetUp();
        Assert.True(Volume.IsSetUp);
        Assert.Equal("setup-done", Names("volume"));

        Volume.BeginAgain();
        Assert.Equal("begin-again setup-done", Names("volume"));
    }
}
