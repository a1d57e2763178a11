using System.Net;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines.Joining;

namespace Strongroom.Manage.Tests.Deployment.Machines.Joining;

public sealed class NewMachineChecksTests : IDisposable
{
    private readonly MachineFolder _inviter = new();
    private readonly MachineFolder _machine = new();

    public NewMachineChecksTests() => _inviter.AddMember("127.0.0.2");

    public void Dispose()
    {
        _inviter.Dispose();
        _machine.Dispose();
    }

    [Theory]
    [InlineData("0-a", "a", true)]
    [InlineData("abcdefghijklmnopqrstuvwxyz012345", "a", true)]
    [InlineData("abcdefghijklmnopqrstuvwxyz0123456", "a", false)]
    [InlineData("-a", "a", false)]
    [InlineData("A", "a", false)]
    [InlineData("a\n", "a", false)]
    [InlineData("a", "zone 1", false)]
    public async Task Empty_folder_may_join_with_valid_names(string name, string zone, bool isValid) =>
        Assert.Equal(isValid, await FindRefusalAsync(name, new(null, zone, "")) is null);

    [Fact]
    public async Task Folder_is_refused_when_its_cluster_has_not_come_from_a_join()
    {
        _machine.AddMember();

        Assert.Contains("already has a cluster", await FindRefusalAsync("a", new(null, "a", "")));
    }

    [Theory]
    [InlineData("a", null, "127.0.0.2", "a", null)]
    [InlineData("a", "127.0.0.1", "127.0.0.2", "a", null)]
    [InlineData("c", null, "127.0.0.2", "a", "has begun to join as a at 127.0.0.1")]
    [InlineData("a", "127.0.0.5", "127.0.0.2", "a", "has begun to join as a at 127.0.0.1")]
    [InlineData("a", null, "127.0.0.3", "a", "not from the machine at 127.0.0.3, but from b")]
    [InlineData("a", null, "127.0.0.3", "a", "Repeat the command with the address 127.0.0.2.")]
    [InlineData("a", null, "127.0.0.2", "c", "first run `strongroom machine delete a` on another machine")]
    [InlineData("a", null, "127.0.0.2", "c", "--zone c (earlier: a)")]
    public async Task Repeated_join_must_agree_with_the_first_run(string name, string? address, string inviter, string zone, string? cause)
    {
        _machine.Save(_machine.Cluster with { Mode = DeployedCluster.UnknownMode });
        _machine.AddMember();
        _machine.AddHsm();
        var issuer = MachineFolder.Named('b') with { Certificate = _inviter.List.Files.ReadCertificate() };
        new JoinFiles(_machine.Layout, _machine.Cluster.Id).Write(new JoinOffer("file", null, [issuer], null, "3.5.26"));
        var wanted = new NewHsm(null, zone, "", address is null ? null : IPAddress.Parse(address)) { Given = [("--zone", zone)] };

        var refusal = await FindRefusalAsync(name, wanted, inviter);

        Assert.Equal(cause is null, refusal is null);
        Assert.Contains(cause ?? "", refusal ?? "");
    }

    [Fact]
    public async Task Folder_is_refused_when_it_has_the_kms_of_an_earlier_cluster()
    {
        Directory.CreateDirectory(new KmsFiles(_machine.Layout).Folder);

        Assert.Contains("servers of an earlier cluster", await FindRefusalAsync("a", new(null, "a", "")));
    }

    [Theory]
    [InlineData("3.5.6", "3.5.26", null)]
    [InlineData("3.5.6", "3.4.22", null)]
    [InlineData("3.6.0", "3.5.26", null)]
    [InlineData("3.4.22", "", null)]
    [InlineData("3.4.30", "3.5.6", "Install etcd 3.5.")]
    [InlineData("3.6.0", "3.5.25", "Install etcd 3.5, or first upgrade all machines to etcd 3.5.26 or a later 3.5.")]
    [InlineData("3.7.0", "3.5.26", "Install etcd 3.5, or first upgrade all machines to etcd 3.6.")]
    public void Etcd_must_not_be_older_than_that_of_the_cluster_or_skip_a_version(string own, string theirs, string? remedy)
    {
        var failure = Record.Exception(() => NewMachineChecks.RequireFittingEtcd(Version.Parse(own), new JoinOffer("file", null, [], null, theirs)));

        Assert.Equal(remedy, failure is null ? null : Assert.IsType<RefusalException>(failure).Remedy);
    }

    [Fact]
    public async Task Folder_is_refused_when_it_has_the_endpoint_of_an_earlier_cluster()
    {
        var files = new EndpointFiles(_machine.Layout);
        files.CreateFolder();
        files.Write(new(1, "127.0.0.1", 2226, "xx-central-1", PlainHttp: true));

        Assert.Contains("servers of an earlier cluster", await FindRefusalAsync("a", new(null, "a", "")));
    }

    [Fact]
    public async Task Repeated_join_does_not_ignore_a_new_fips_provider()
    {
        _machine.Save(_machine.Cluster with { Mode = DeployedCluster.UnknownMode });
        _machine.AddMember();
        _machine.AddHsm();
        new JoinFiles(_machine.Layout, _machine.Cluster.Id).Write(new JoinOffer("file", null, [], null, ""));

        var refusal = await FindRefusalAsync("a", new(null, "a", "") { Options = ["--fips-module", "/fips.so"] });

        Assert.Contains("already exists without this FIPS provider", refusal);
    }

    private async Task<string?> FindRefusalAsync(string name, NewHsm wanted, string inviter = "127.0.0.2")
    {
        var clock = new TestClock();
        var token = JoinToken.Create(_inviter.Cluster.Id, _inviter.List.Files, clock.Now);
        var checks = new NewMachineChecks(_machine.Layout, IPAddress.Parse(inviter), token, name, wanted, clock);
        var failure = await Record.ExceptionAsync(() => checks.RequireOwnFolderAsync(TestContext.Current.CancellationToken));
        return failure is null ? null : $"{failure.Message} {Assert.IsType<RefusalException>(failure).Remedy}";
    }
}
