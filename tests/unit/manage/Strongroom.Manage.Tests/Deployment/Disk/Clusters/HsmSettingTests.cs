using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Manage.Tests.Deployment.Disk.Clusters;

public sealed class HsmSettingTests : EmptyDeployment
{
    [Fact]
    public void Restart_is_due_only_when_the_hsm_started_before_the_change()
    {
        var setting = new HsmSetting(Layout, First, "audit");
        File.SetLastWriteTimeUtc(Put(setting.FileName, "{}"), Now.UtcDateTime);
        Assert.Null(setting.FindRestartCommand(Now.UtcDateTime));

        File.SetLastWriteTimeUtc(Put(Layout.ControlSocket(First.Id)), Now.AddDays(-1).UtcDateTime);
        Assert.Contains(HsmA, setting.PendingCheck, StringComparison.Ordinal);
        Assert.Equal(OwnCommand.In(Layout, "hsm restart", "--cluster", ClusterA, HsmA), setting.PendingCheck);
        Assert.Equal(setting.PendingCheck, setting.FindRestartCommand(Now.UtcDateTime));

        File.SetLastWriteTimeUtc(Layout.ControlSocket(First.Id), Now.AddDays(1).UtcDateTime);
        Assert.Null(setting.PendingCheck ?? setting.FindRestartCommand(Now.UtcDateTime));
    }

    [Theory]
    [InlineData("audit", 0, false)]
    [InlineData("audit", -1, true)]
    [InlineData("zeroizeAfterFailedUnseals", 0, true)]
    public void Restart_is_due_unless_the_hsm_uses_this_member_of_the_present_file(string used, int days, bool isDue)
    {
        var written = Now.UtcDateTime;
        var setting = new HsmSetting(Layout, First, "audit") { AskHsm = () => new(written.AddDays(days), [used]) };
        File.SetLastWriteTimeUtc(Put(setting.FileName, "{}"), written);
        File.SetLastWriteTimeUtc(Put(Layout.ControlSocket(First.Id)), written.AddDays(-2));

        Assert.Equal(isDue, setting.PendingCheck is not null);
        Assert.Equal(isDue, setting.FindRestartCommand(written) is not null);
    }

    [Fact]
    public void All_has_the_settings_of_the_joined_hsms_of_the_cluster()
    {
        Deploy(First, Second, First with { Hsm = "hsm-ccccccccccc", Cluster = ClusterB });
        Put($"hsms/{HsmA}/cluster.sealed");
        Put("hsms/hsm-ccccccccccc/cluster.sealed");

        var settings = HsmSetting.All(Layout, ClusterA, _ => null).ToArray();

        Assert.Equal(["hsm/audit", "hsm/zeroizeAfterFailedUnseals"], settings.Select(setting => setting.Name));
        Assert.All(settings, setting => Assert.Equal(Layout.HsmSettings(First.Id), setting.FileName));
    }

    [Fact]
    public void Chosen_audit_settings_travel_with_the_content_of_their_ca()
    {
        using var authority = new TestAuthority("CA");
        var (own, other) = (new HsmSetting(Layout, First, "audit"), new HsmSetting(Layout, Second, "audit"));
        var ca = Put("ca.crt", authority.Pem);
        Put(own.FileName, $$"""{"audit":{"mode":"kernel","forward":[{"ca":"{{ca}}"},{"name":"b","ca":null}] } }""");
        Put(other.FileName, """{"audit":{"mode":"kernel","capacityMiB":8192,"segmentMiB":32,"forward":[]}}""");
        Assert.Null(other.Read());
        var shared = own.Read()!;
        Assert.Equal("forward", Assert.Single(shared.AsObject()).Key);
        Assert.Equal(authority.Pem, (string?)shared["forward"]![0]!["ca"]);
        Assert.Equal("""{"name":"b"}""", shared["forward"]![1]!.ToJsonString());

        own.Write(shared.DeepClone());
        other.Write(shared.DeepClone());

        Assert.Contains(ca, Text(own.FileName), StringComparison.Ordinal);
        Assert.Equal(authority.Pem, Text(Assert.Single(Directory.GetFiles(At($"hsms/{HsmB}"), "ca-*.crt"))));
        Assert.Equal(shared.ToJsonString(), other.Read()!.ToJsonString());

        other.Write(null);
        Assert.Equal("""{"audit":{}}""", Text(other.FileName));
    }

    [Fact]
    public void Limit_of_wrong_passphrases_is_shared_as_a_number_and_left_out_of_drills()
    {
        var setting = new HsmSetting(Layout, First, "zeroizeAfterFailedUnseals");
        Put(setting.FileName, """{"zeroizeAfterFailedUnseals":3}""");

        setting.Write(5);
        Assert.Equal("5", setting.Read()?.ToJsonString());
        setting.Write(null);

        Assert.Equal("""{"zeroizeAfterFailedUnseals":null}""", Text(setting.FileName));
        Assert.Equal($"\"zeroizeAfterFailedUnseals\" in {Layout.HsmSettings(First.Id)}", setting.Title);
        Assert.True(setting.IsLeftOutOfTrials);
    }
}
