using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Hsms;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Clusters;

/// <summary>The commands in a deployment with several clusters.</summary>
[Collection(typeof(AloneInProcess))]
public sealed class ClusterChoiceTests
{
    private const string Chosen = AnsweringMachine.ClusterName;

    private static readonly DeployedCluster Other = new("cluster-aaaaaaaaaaa", "FIPS", DateTimeOffset.UnixEpoch.AddDays(1));

    [Theory]
    [InlineData("admin create ann --password-file file", "admin delete ann", "quorum show", "quorum set 2")]
    [InlineData("app create web --out new", "app rotate web --out new", "bundle create --out new")]
    [InlineData("app list", "app show web", "app revoke web", "app delete web")]
    [InlineData("backup create", "backup verify", "store accept", "store move --machine one")]
    [InlineData("cluster certificate request --out new", "hsm certificate renew", "ceremony renew", "etcd certificate renew")]
    [InlineData("cluster certificate renew --certificate file --trust-anchor file", "cluster client-ca renew --trust-anchor file")]
    [InlineData("cluster csr show", "cluster certificate export", "cluster list", "cluster key rotate")]
    [InlineData("cluster initialize --certificate file --trust-anchor file", "cluster activate")]
    [InlineData("hsm set-address --address 127.0.0.2", "root-of-trust set")]
    [InlineData("setting list", "setting set auto-join on", "key trust escrow", "key untrust escrow")]
    [InlineData("user create ann", "user list", "user delete ann", "user change-password ann")]
    public async Task Command_refuses_a_cluster_that_the_deployment_lacks(params string[] lines)
    {
        using var folder = new IdleFolder();
        DeploymentFile.Change(folder.Layout, deployment => deployment with { Clusters = [Other] });
        await File.WriteAllTextAsync(Path.Combine(folder.Layout.Root, "file"), "password1\n", TestContext.Current.CancellationToken);

        foreach (var line in lines)
        {
            var printed = await Printed.RunAsync(folder.Layout.Root, $"{line} --cluster {Chosen}");

            Assert.True(printed.Code == 1 && printed.Errors.Contains($"There is no cluster {Chosen}", StringComparison.Ordinal), $"{line}: {printed.Text}");
        }
    }

    [Fact]
    public async Task Request_and_certificates_are_those_of_the_named_cluster()
    {
        await using var machine = new AnsweringMachine();
        machine.Add().On((GetCertificatesRequest _) => new GetCertificatesReply("request\n", "hsm\n", "", "", "", ""));
        AddOther(machine);
        var root = machine.Layout.Root;

        var shown = await Printed.RunAsync(root, $"cluster csr show --cluster {Chosen}");
        var exported = await Printed.RunAsync(root, $"cluster certificate export --cluster {Chosen} --out {root}/out");

        string[] files = [$"{root}/out/{Chosen}_ClusterCsr.csr", $"{root}/out/{Chosen}_HsmCertificate.crt"];
        Assert.Equal("request\n", shown.Results);
        Assert.Equal(string.Join('\n', files), exported.Text);
        Assert.Equal("request\nhsm\n", string.Concat(files.Select(file => File.ReadAllText(file))));
    }

    [Fact]
    public async Task List_has_all_clusters_or_the_named_one_and_the_cause_of_each_hsm()
    {
        await using var machine = new AnsweringMachine { Cluster = new(Chosen, "NON_FIPS", DateTimeOffset.UnixEpoch) };
        var first = machine.Add(state: HsmState.Sealed).Name;
        var second = machine.Add(state: HsmState.Uninitialized, address: "127.0.0.2").Name;
        AddOther(machine);
        var ofChosen = $"""
            {Chosen} DEGRADED NON_FIPS 1970-01-01 00:00:00Z
            HSM cluster state address zone
            {first} {Chosen} DEGRADED 127.0.0.1 a
            {second} {Chosen} ACTIVE 127.0.0.2 a
            {first}: the cause
            {second}: the cause
            """;

        var all = await Printed.RunAsync(machine.Layout.Root, "cluster list");
        var named = await Printed.RunAsync(machine.Layout.Root, $"cluster list --cluster {Chosen}");

        Assert.Equal($"cluster state mode created\n{Other.Cluster} UNINITIALIZED FIPS 1970-01-02 00:00:00Z\n{ofChosen}", all.Text);
        Assert.Equal($"cluster state mode created\n{ofChosen}", named.Text);
    }

    [Fact]
    public async Task Named_hsm_is_looked_for_in_its_own_cluster()
    {
        await using var machine = new AnsweringMachine();
        var hsm = machine.Add().Name;
        AddOther(machine);
        var root = machine.Layout.Root;

        var renewed = await Printed.RunAsync(root, $"hsm certificate renew --hsm {hsm}");
        var moved = await Printed.RunAsync(root, $"hsm set-address {hsm} --cluster {Other.Cluster} --address 127.0.0.2");

        Assert.Contains($"There are no identity CAs in {machine.Layout.Ceremony}.", renewed.Errors, StringComparison.Ordinal);
        Assert.Contains($"{Other.Cluster} has no HSM {hsm} on this machine.", moved.Errors, StringComparison.Ordinal);
    }

    private static void AddOther(AnsweringMachine machine) =>
        DeploymentFile.Change(machine.Layout, deployment => deployment with { Clusters = [Other, .. deployment.Clusters] });
}
