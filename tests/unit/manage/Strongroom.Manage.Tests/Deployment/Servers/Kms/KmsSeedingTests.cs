using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Kms;

namespace Strongroom.Manage.Tests.Deployment.Servers.Kms;

public sealed class KmsSeedingTests : IAsyncDisposable
{
    private readonly ScriptedMachine _machine = new();

    public ValueTask DisposeAsync() => _machine.DisposeAsync();

    [Theory]
    [InlineData(true, "file")]
    [InlineData(false, "passphrase")]
    [InlineData(false, "file", "passphrase")]
    [InlineData(false)]
    public void Seeds_are_taken_only_when_all_HSMs_have_their_root_in_a_file(bool isTaken, params string[] roots)
    {
        _machine.AddKms();
        HsmRecord[] hsms = [.. roots.Select(root => new HsmRecord(HsmId.New().Value, TestHsm.Cluster, "::1", root, "a"))];
        DeploymentFile.Change(_machine.Layout, all => all with { Clusters = [new(TestHsm.Cluster, "FIPS", default)], Hsms = hsms });

        var refusal = Record.Exception(() => KmsSeeding.RequireTestCluster(_machine.Layout));

        Assert.Equal(isTaken ? null : typeof(RefusalException), refusal?.GetType());
    }

    [Fact]
    public void Seeded_keys_of_the_KMS_and_the_HSMs_are_findings()
    {
        Assert.Empty(KmsSeeding.FindSeededKeys(_machine.Layout, null));

        KmsSeeding.RecordSeededHsmKeys(_machine.Layout, ["label"]);

        var findings = KmsSeeding.FindSeededKeys(_machine.Layout, ScriptedMachine.Healthy with { SeededKeys = ["arn"] });
        Assert.Equal(["arn", "label"], findings.Select(finding => finding.Subject));
    }

    [Fact]
    public void Seed_copy_of_an_earlier_release_is_a_finding()
    {
        _machine.AddKms();
        var file = new KmsFiles(_machine.Layout).SeedFile;
        Assert.Empty(KmsSeeding.FindSeededKeys(_machine.Layout, null));

        File.WriteAllText(file, "{}");

        Assert.Equal(file, Assert.Single(KmsSeeding.FindSeededKeys(_machine.Layout, null)).Subject);
    }

    [Theory]
    [InlineData("cluster-abcdefghijk", "a b")]
    [InlineData("cluster-devonlyabcdefghi", "")]
    public void Each_seeded_HSM_key_is_a_finding_except_in_development_mode(string cluster, string labels)
    {
        DeploymentFile.Change(_machine.Layout, all => all with { Clusters = [new(cluster, "FIPS", default)] });

        KmsSeeding.RecordSeededHsmKeys(_machine.Layout, ["a", "b"]);

        var findings = KmsSeeding.FindSeededKeys(_machine.Layout, null);
        Assert.Equal(labels, string.Join(' ', findings.Select(finding => finding.Subject)));
    }

    [Fact]
    public void Finding_of_an_HSM_key_has_no_control_characters_and_names_the_file_that_lists_it()
    {
        KmsSeeding.RecordSeededHsmKeys(_machine.Layout, ["a\u001bb"]);

        var finding = Assert.Single(KmsSeeding.FindSeededKeys(_machine.Layout, null));

        Assert.Equal("a?b", finding.Subject);
        Assert.EndsWith($"from {SeededKeysFile.PathIn(_machine.Layout)}.", finding.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void Seeds_go_to_the_cluster_of_the_KMS()
    {
        _machine.AddKms();
        var own = new DeployedCluster(TestHsm.Cluster, "FIPS", default);
        var hsm = new HsmRecord(TestHsm.Hsm, TestHsm.Cluster, "::1", "file", "a");
        DeployedCluster[] clusters = [new("cluster-zzzzzzzzzzz", "FIPS", default), own];
        DeploymentFile.Change(_machine.Layout, all => all with { Clusters = clusters, Hsms = [hsm] });

        Assert.Equal(TestHsm.Cluster, KmsSeeding.RequireTestCluster(_machine.Layout).Cluster);
    }
}
