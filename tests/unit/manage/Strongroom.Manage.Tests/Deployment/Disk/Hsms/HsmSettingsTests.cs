using System.Net;
using System.Text;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Procedures.Reporting;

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
        Assert.Equal(First, FipsFiles.RequireSameOptions(Layout, First, options));
        Refused("without this FIPS provider", () => FipsFiles.RequireSameOptions(Layout, First, ["--fips-module", "/old.so"]));
    }

    [Fact]
    public void Require_compares_full_paths_and_ignores_other_options()
    {
        Put(Layout.HsmSettings(First.Id), """{"fips":{"module":"/fips.so","config":"/fips.cnf"}}""");

        Assert.Equal(First, FipsFiles.RequireSameOptions(Layout, First, ["--zone", "a", "--fips-module", "/a/../fips.so", "--fips-config", "/a/../fips.cnf"]));
        var refusal = Assert.Throws<RefusalException>(() => FipsFiles.RequireSameOptions(Layout, First, ["--fips-certificate", "7"], "the remedy"));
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

    [Theory]
    [InlineData("{")]
    [InlineData("1")]
    [InlineData("""{"certificate":1.5}""")]
    public void Damaged_fips_provider_is_ignored_for_an_hsm_and_refused_for_the_machine(string provider)
    {
        Put(Layout.HsmSettings(First.Id), $$"""{"fips": {{provider}} }""");
        Put("fips.json", provider);

        Assert.Null(FipsFiles.Of(Layout, First.Id));
        Refused("is damaged", () => FipsFiles.OfMachine(Layout));
    }

    [Fact]
    public void Require_refuses_swapped_files_and_says_how_to_name_the_provider()
    {
        Put(Layout.HsmSettings(First.Id), """{"fips":{"module":"/fips.so","config":"/fips.cnf"}}""");
        string[] swapped = ["--fips-module", "/fips.cnf", "--fips-config", "/fips.so"];

        var refusal = Assert.Throws<RefusalException>(() => FipsFiles.RequireSameOptions(Layout, First, swapped));

        var remedy = OwnCommand.In(Layout, "fips enable", "--fips-module", "FILE", "--fips-config", "FILE");
        Assert.Equal(remedy, refusal.Remedy);
        Assert.StartsWith($"{HsmA} already exists", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("Name the provider", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Change_refuses_a_missing_file_and_accepts_utf16()
    {
        Refused("can't be changed", () => HsmSettings.WriteStore(Layout, First.Id, "new"));
        var file = Put(Layout.HsmSettings(First.Id));
        File.WriteAllText(file, """{"address":"0::0001","store":"old"}""", Encoding.Unicode);

        HsmSettings.WriteStore(Layout, First.Id, "new");

        Assert.Equal("""{"address":"0::0001","store":"new"}""", Text(file));
        Assert.Equal("::1", HsmSettings.ReadAddress(Layout, First.Id));
    }
}
