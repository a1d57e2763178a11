using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Machines.Joining;

namespace Strongroom.Manage.Tests.Deployment.Disk.Machines;

public sealed class JoinFilesTests : EmptyDeployment
{
    [Fact]
    public void Repeated_join_finds_the_offer_and_the_admission_of_the_first_run()
    {
        Directory.CreateDirectory(new MemberFiles(Layout, Deployed.Id).Folder);
        var files = new JoinFiles(Layout, Deployed.Id);
        Assert.False(files.HasOffer);

        files.Write(new JoinOffer("shares", "set", [], null, "3.5.26", IsFipsMode: true));
        Assert.Null(files.ReadAdmission());
        files.Write(new JoinAnswer("") { Admission = new(ClusterA, "FIPS", Now, HsmB, "owner", "manufacturer", [7]) });
        var shares = files.WriteShareSet("text");

        var offer = files.ReadOffer();
        Assert.Equal((true, "shares", true, false), (files.HasOffer, offer.RootOfTrust, offer.IsFipsMode, offer.RequiresFipsProvider));
        Assert.Equal(HsmB, files.ReadAdmission()!.Hsm);
        Assert.Equal("text", Text(shares));
    }
}
