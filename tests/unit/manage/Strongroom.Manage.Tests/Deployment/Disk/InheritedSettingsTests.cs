using System.Text.Json.Nodes;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class InheritedSettingsTests : IDisposable
{
    private const string Unchanged = """{"audit":{"mode":"Kernel","whenFull":null,"capacityMiB":8192,"segmentMiB":32,"keepDays":null,"forward":[]}}""";
    private const string Durable = """{"audit":{"mode":"durable"}}""";
    private const string Kept = """{"audit":{"whenFull":"refuse","keepDays":400}}""";
    private static readonly DeployedCluster Cluster = new(ClusterId.New().Value, "FIPS", default);
    private readonly TemporaryDirectory _folder = new();

    private Layout Layout => new(_folder.Path);

    [Theory]
    [InlineData(Unchanged, Unchanged, Unchanged, Unchanged)]
    [InlineData(Durable, Unchanged, Unchanged, Durable)]
    [InlineData(Unchanged, Kept, Unchanged, Kept)]
    [InlineData(Durable, Durable, Kept, Kept)]
    [InlineData(Durable, Kept, Unchanged, Durable)]
    [InlineData("""{"audit":{"mode":null}}""", Kept, Unchanged, Kept)]
    [InlineData(Durable, """{"zeroizeAfterFailedUnseals":5}""", "{}", """{"audit":{"mode":"durable"},"zeroizeAfterFailedUnseals":5}""")]
    [InlineData("""{"address":"10.0.0.1", /* a comment */ "zone":"a"}""", null, "{}", "{}")]
    public void New_HSM_gets_each_setting_that_somebody_chose_for_another_HSM(string first, string? second, string own, string expected)
    {
        Add(first);
        Add(second);
        var hsm = Add(own);

        InheritedSettings.Of(Layout, Cluster, except: hsm.Value).WriteToHsm(Layout, hsm);

        Assert.Equal(expected, JsonNode.Parse(File.ReadAllText(Layout.HsmSettings(hsm)))!.ToJsonString());
    }

    [Theory]
    [InlineData("shared.crt", false, false)]
    [InlineData("shared.crt", true, true)]
    [InlineData("hsms/receiver.crt", false, true)]
    public void CA_of_a_receiver_is_copied_when_its_file_may_be_missing(string name, bool isOtherMachine, bool isCopied)
    {
        var file = Path.Combine(_folder.Path, name);
        Add($$"""{"audit": {"forward": [{"name": "siem", "ca": "{{file}}"}] } }""");
        var hsm = Add(Unchanged);
        File.WriteAllText(file, "the CA");
        var settings = InheritedSettings.Of(Layout, Cluster, except: hsm.Value);
        if (isOtherMachine)
        {
            File.Delete(file);
        }

        settings.WriteToHsm(Layout, hsm);

        var named = Assert.Single(InheritedSettings.AuthorityFiles(JsonNode.Parse(File.ReadAllText(Layout.HsmSettings(hsm)))));
        Assert.Equal(("the CA", isCopied), (File.ReadAllText(named), named.StartsWith(Layout.Hsm(hsm), StringComparison.Ordinal)));
    }

    [Fact]
    public void Restored_HSM_gets_the_settings_in_the_backup()
    {
        Directory.CreateDirectory(Path.Combine(Layout.Clusters, Cluster.Cluster));
        var (settings, file) = (new SettingsInBackups(Layout, Cluster), Layout.HsmSettings(Add(Kept)));
        var saved = Assert.Single(settings.SaveForBackup());
        File.WriteAllText(file, "a mistake");
        Assert.Equal(saved, Assert.Single(settings.SaveForBackup()));
        File.WriteAllText(file, Unchanged);
        Assert.Empty(settings.SaveForBackup());
        Assert.False(settings.Install());

        var restored = Path.Combine(Layout.Clusters, Cluster.Cluster, saved.Name);
        Directory.CreateDirectory(Path.GetDirectoryName(restored)!);
        File.Copy(saved.Path, restored);

        Assert.True(settings.Install());
        Assert.Equal(Kept, JsonNode.Parse(File.ReadAllText(file))!.ToJsonString());
    }

    [Fact]
    public void Of_ignores_the_excepted_hsm_and_other_clusters_and_refuses_a_damaged_file()
    {
        var hsm = Add(Durable);

        Assert.Equal("{}", InheritedSettings.Of(Layout, Cluster, except: hsm.Value).Json);
        Assert.Equal("{}", InheritedSettings.Of(Layout, Cluster with { Cluster = "cluster-bbbbbbbbbbb" }, except: "").Json);

        Add("[]");
        Assert.Throws<RefusalException>(() => InheritedSettings.Of(Layout, Cluster, except: ""));
    }

    [Fact]
    public void CA_of_a_receiver_is_copied_when_this_machine_has_another_one_at_its_path()
    {
        var (hsm, file) = (Add("{}"), _folder["ca.crt"]);
        File.WriteAllText(file, "another CA");

        new InheritedSettings($$"""{"audit": {"forward": [{"name": "a"}, {"ca": "{{file}}"}] } }""", new() { [file] = "the CA" }).WriteToHsm(Layout, hsm);

        Assert.Equal("the CA", File.ReadAllText(Path.Combine(Layout.Hsm(hsm), "receiver-2-ca.crt")));
    }

    [Fact]
    public void Of_accepts_receivers_that_share_a_CA_or_have_lost_theirs()
    {
        var (file, lost) = (_folder["ca.crt"], _folder["lost.crt"]);
        File.WriteAllText(file, "the CA");
        Add($$"""{"audit": {"forward": [{"ca": "{{file}}"}, {"ca": "{{file}}"}, {"ca": "{{lost}}"}] } }""");

        var (path, pem) = Assert.Single(InheritedSettings.Of(Layout, Cluster, except: "").ReceiverAuthorities);

        Assert.Equal((file, "the CA"), (path, pem));
    }

    [Fact]
    public void GiveTo_keeps_comments_when_there_is_nothing_to_add()
    {
        var hsm = Add("{ /* mine */ }");

        new InheritedSettings(Unchanged, []).WriteToHsm(Layout, hsm);

        Assert.Equal("{ /* mine */ }", File.ReadAllText(Layout.HsmSettings(hsm)));
    }

    public void Dispose() => _folder.Dispose();

    private HsmId Add(string? settings)
    {
        var hsm = HsmId.New();
        Layout.Create();
        Directory.CreateDirectory(Layout.Hsm(hsm));
        if (settings is not null)
        {
            File.WriteAllText(Layout.HsmSettings(hsm), settings);
        }

        DeploymentFile.Change(Layout, deployment =>
            deployment with
            {
                Clusters = [Cluster],
                Hsms = [.. deployment.Hsms, new HsmRecord(hsm.Value, Cluster.Cluster, "127.0.0.1", "file", "a")],
            }
        );
        return hsm;
    }
}
