using System.Net;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;

namespace Strongroom.Manage.Tests.Deployment.Hsms.Adding;

public sealed class HsmCreationOptionsTests : IDisposable
{
    private readonly MachineFolder _machine = new();
    private readonly RecordedHsmCommands _commands = new();

    public void Dispose() => _machine.Dispose();

    [Theory]
    [InlineData("FIPS", false, null, "--zone b")]
    [InlineData("?", false, null, "--zone b --store-exists")]
    [InlineData("?", true, null, "--zone b --store-later")]
    [InlineData("FIPS", true, "a=peer", "--zone b")]
    public async Task Hsm_learns_whether_its_store_exists(string mode, bool hasMember, string? peers, string ending)
    {
        _machine.Save(_machine.Cluster with { Mode = mode, Member = hasMember ? new("a", "127.0.0.1", "store") { Peers = peers } : null });

        await CreateAsync(new("file", "b", ""));

        Assert.EndsWith(ending, Assert.Single(_commands.Calls).Line);
    }

    [Theory]
    [InlineData("file", "", false)]
    [InlineData("passphrase", "", true)]
    [InlineData("tpm2+passphrase", "", true)]
    [InlineData("tpm2", "", false)]
    [InlineData("tpm2", "--share-set set", true)]
    [InlineData("shares", "--share-set set", false)]
    public async Task Creation_takes_a_secret_only_when_the_root_of_trust_needs_one(string root, string options, bool expected)
    {
        await CreateAsync(new(root, "a", "") { Options = options.Split(' ', StringSplitOptions.RemoveEmptyEntries) });

        var (line, takesPassphrase) = Assert.Single(_commands.Calls);
        Assert.Equal(expected, takesPassphrase);
        Assert.Contains($"--root-of-trust {root} {options}", line);
    }

    [Theory]
    [InlineData("NON_FIPS", false, false, "")]
    [InlineData("FIPS", false, false, "/machine.so")]
    [InlineData("FIPS", true, false, "/other.so")]
    [InlineData("FIPS", true, true, "/named.so")]
    public async Task Fips_module_is_the_named_one_or_that_of_the_cluster_or_that_of_the_machine(string mode, bool otherHasOne, bool isNamed, string expected)
    {
        _machine.Save(_machine.Cluster with { Mode = mode });
        _machine.AddHsm(json: otherHasOne ? """{"fips":{"module":"/other.so","config":"/cnf"}}""" : "{}");
        new FipsFiles("/machine.so", "/cnf").SaveForMachine(_machine.Layout);

        await CreateAsync(new("file", "a", "") { Options = isNamed ? new FipsFiles("/named.so", "/cnf").Options : [] });

        var words = Assert.Single(_commands.Calls).Line.Split(' ');
        Assert.Equal(expected, string.Concat(words.Where(word => word.EndsWith(".so", StringComparison.Ordinal))));
    }

    [Fact]
    public async Task Failed_program_leaves_neither_a_cluster_nor_a_folder()
    {
        _commands.Succeeds = false;

        await Assert.ThrowsAsync<RefusalException>(() => CreateAsync(new("file", "a", "")));

        Assert.Empty(DeploymentFile.Read(_machine.Layout).Clusters);
        Assert.Empty(Directory.GetDirectories(_machine.Layout.Hsms));
    }

    [Fact]
    public async Task Program_and_record_get_each_wanted_value()
    {
        var (id, address) = (HsmId.New(), HsmAddress.Choose(new HashSet<string>()));

        var created = await CreateAsync(new("tpm2", "b", "/roots", address, "/store") { Id = id, Like = "/backup" });

        Assert.EndsWith($" --hsm {id.Value} --address {address} --store /store --root-of-trust tpm2 --like /backup --zone b", _commands.Calls[0].Line);
        Assert.Equal(new HsmRecord(id.Value, MachineFolder.ClusterName, $"{address}", "tpm2", "b") { Ceremony = "/roots" }, created);
        Assert.Null((await CreateAsync(new("file", "a", _machine.Layout.Ceremony))).Ceremony);
        var deployment = DeploymentFile.Read(_machine.Layout);
        Assert.Equal((created, 2, 1), (deployment.Hsms[0], deployment.Hsms.Length, deployment.Clusters.Length));
    }

    [Theory]
    [InlineData("tpm2", 2)]
    [InlineData("tpm2+passphrase", 1)]
    [InlineData("passphrase", null)]
    [InlineData("file", null)]
    public async Task Model_is_an_hsm_with_shares_and_preferably_with_the_same_root_of_trust(string root, int? model)
    {
        string[] folders = [.. "tpm2 shares tpm2".Split(' ').Select(other => _machine.Layout.Hsm(_machine.AddHsm(root: other).Id))];
        Array.ForEach(folders[1..], folder => File.WriteAllText(Path.Combine(folder, "root.json"), """{"shares":{"set":{"id":"one"}}}"""));

        await CreateAsync(new(root, "a", ""));

        var like = model is { } index ? $" --like {folders[index]}" : "";
        Assert.EndsWith($"--root-of-trust {root}{like} --zone a", Assert.Single(_commands.Calls).Line);
    }

    [Fact]
    public async Task Hsm_needs_an_address_when_its_machine_is_on_a_network()
    {
        _machine.Save(_machine.Cluster with { Member = new("a", "192.0.2.1", "store") });

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => CreateAsync(new("file", "a", "")));

        Assert.Equal(Problem.AddressUnusable, refusal.Problem);
        Assert.Empty(_commands.Calls);
    }

    [Fact]
    public async Task Address_of_another_hsm_is_refused_before_the_program_runs()
    {
        var other = _machine.AddHsm();

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => CreateAsync(new("file", "a", "", IPAddress.Parse(other.Address))));

        Assert.Contains("address of another HSM", refusal.Message);
        Assert.Empty(_commands.Calls);
    }

    [Fact]
    public async Task Listed_hsm_has_the_mark_of_its_command_and_is_no_longer_a_draft()
    {
        var created = await CreateAsync(new("file", "a", "") { Mark = UnfinishedCommand.HsmCreate });

        Assert.True(new HsmStateFolders(_machine.Layout).IsMarked(created.Id, UnfinishedCommand.HsmCreate));
        Assert.False(HsmStateFolders.IsDraft(_machine.Layout.Hsm(created.Id)));
        Assert.True(Directory.Exists(_machine.Layout.Cluster(_machine.Cluster.Id)));
    }

    [Fact]
    public async Task Development_folder_gets_only_hsms_of_its_own_clusters_with_a_key_in_a_file()
    {
        DevelopmentRecord.Default.Write(_machine.Layout);
        await Assert.ThrowsAsync<RefusalException>(() => CreateAsync(new("file", "a", "")));
        _machine.Save(new("cluster-devonlyabcdefghi", "NON_FIPS", default));
        await Assert.ThrowsAsync<RefusalException>(() => CreateAsync(new("passphrase", "a", "")));

        await CreateAsync(new("file", "a", ""));

        Assert.EndsWith("--root-of-trust file --development --zone a", Assert.Single(_commands.Calls).Line);
    }

    private Task<HsmRecord> CreateAsync(NewHsm wanted) =>
        new HsmCreation(_machine.Layout, _commands).RunAsync(_machine.Cluster, wanted, TestContext.Current.CancellationToken);
}
