using System.Net;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Disk.Hsms;

public sealed class HsmSettingsTests : EmptyDeployment
{
    [Fact]
    public void Changes_keep_comments_and_nested_members_of_the_same_name()
    {
        var file = Put(Layout.HsmSettings(First.Id), """{"a":{"address":"inner"}, /* mine */ "address":"127.0.0.2","store":"x","rootOfTrust":"file"}""");

        HsmSettings.WriteAddress(Layout, First.Id, IPAddress.Loopback);
        HsmSettings.WriteStore(Layout, First.Id, "a&\"b");
        HsmSettings.WriteRootOfTrust(Layout, First.Id, "tpm");

        Assert.Equal("""{"a":{"address":"inner"}, /* mine */ "address":"127.0.0.1","store":"a&\"b","rootOfTrust":"tpm"}""", Text(file));
        Assert.Equal("127.0.0.1", HsmSettings.ReadAddress(Layout, First.Id));
    }

    [Fact]
    public void Only_the_fips_provider_can_be_added()
    {
        Put(Layout.HsmSettings(First.Id), """{"store":"x"}""");
        Refused("it has no address", () => HsmSettings.WriteAddress(Layout, First.Id, IPAddress.Loopback));

        HsmSettings.WriteFips(Layout, First.Id, new("/old.so", "/old.cnf"));
        HsmSettings.WriteFips(Layout, First.Id, new("/fips.so", "/fips.cnf", 7));

        Assert.Equal(new FipsFiles("/fips.so", "/fips.cnf", 7), FipsFiles.Of(Layout, First.Id));
        string[] options = ["--fips-module", "/fips.so", "--fips-config", "/fips.cnf", "--fips-certificate", "7"];
        Assert.Equal(First, FipsFiles.Require(Layout, First, options));
        Refused("without this FIPS provider", () => FipsFiles.Require(Layout, First, ["--fips-module", "/old.so"]));
    }

    [Fact]
    public void Require_compares_full_paths_and_ignores_other_options()
    {
        Put(Layout.HsmSettings(First.Id), """{"fips":{"module":"/fips.so","config":"/fips.cnf"}}""");

        Assert.Equal(First, FipsFiles.Require(Layout, First, ["--zone", "a", "--fips-module", "/a/../fips.so", "--fips-config", "/a/../fips.cnf"]));
        var refusal = Assert.Throws<RefusalException>(() => FipsFiles.Require(Layout, First, ["--fips-certificate", "7"], "the remedy"));
        Assert.Equal("the remedy", refusal.Remedy);
        Assert.Contains("Delete it", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{")]
    [InlineData("""{"address":1}""")]
    [InlineData("""{"address":"name"}""")]
    public void ReadAddress_returns_null_for_unusable_settings(string text)
    {
        Assert.Null(HsmSettings.ReadAddress(Layout, First.Id));
        Put(Layout.HsmSettings(First.Id), text);

        Assert.Null(HsmSettings.ReadAddress(Layout, First.Id));
    }

    [Fact]
    public void Room_for_the_log_includes_what_the_log_already_takes()
    {
        var mebibytes = (new DriveInfo(Layout.Root).AvailableFreeSpace >> 20) + (100 << 10);
        Put(Layout.HsmSettings(First.Id), $$"""{"audit":{"capacityMiB":{{mebibytes}} } }""");
        Assert.False(HsmSettings.HasRoomForLog(Layout, First.Id));

        // The file is sparse, and takes no room.
        using (var segment = File.OpenWrite(Put($"hsms/{HsmA}/audit/segment")))
        {
            segment.SetLength(200L << 30);
        }

        Assert.True(HsmSettings.HasRoomForLog(Layout, First.Id));
    }
}
