using System.Net;
using System.Text;
using Strongroom.AdminCli.Quickstart;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.WebConsole;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Quickstart;

public sealed class QuickstartSetupTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly Layout _layout;

    public QuickstartSetupTests()
    {
        _layout = new(_folder.Path);
        _layout.Create();
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_a_new_deployment_gets_a_console(bool isNew)
    {
        await using var setup = Create();
        if (!isNew)
        {
            new EndpointSetup(_layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        }

        setup.CreateEndpoint();

        Assert.Equal((true, isNew), (new EndpointFiles(_layout).Exist, new ConsoleFiles(_layout).Exist));
    }

    [Fact]
    public async Task Stored_password_is_used_again_except_for_a_new_user()
    {
        await using var setup = Create();

        var first = setup.ChoosePassword("app", Role.CryptoUser);

        Assert.Equal(first, setup.ChoosePassword("app", Role.CryptoUser));
        Assert.NotEqual(first, setup.ChoosePassword("admin", Role.Admin));
        var next = setup.ChooseNewPassword("app", Role.CryptoUser);
        Assert.NotEqual(first, next);
        Assert.Equal(Encoding.UTF8.GetString(next) + "\n", await File.ReadAllTextAsync(_folder["customer/app.password"], Cancel));
    }

    [Fact]
    public async Task Mode_applies_only_to_a_cluster_that_replaces_no_other()
    {
        await using var setup = Create();
        var earlier = new DeployedCluster("cluster-abcdefghijk", "NON_FIPS", default);
        Assert.True(await setup.PrepareClusterAsync(Cancel) is { Mode: "FIPS", Etcd: null });

        setup.Cluster = earlier;
        Assert.True(await setup.PrepareClusterAsync(Cancel) is { Mode: "NON_FIPS", Cluster: not "cluster-abcdefghijk" });

        DeploymentFile.Change(_layout, record => record with { Clusters = [earlier] });
        Assert.Equal(earlier, await setup.PrepareClusterAsync(Cancel));
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public async Task Existing_cluster_keeps_its_store(bool? wantsEtcd, bool isRefused)
    {
        await using var setup = Create(wantsEtcd);
        await setup.FirstSteps[1].Run(Cancel);
        DeploymentFile.Change(_layout, record => record with { Clusters = [new("cluster-abcdefghijk", "FIPS", default)] });

        Assert.Equal(isRefused, await Record.ExceptionAsync(() => setup.FirstSteps[1].Run(Cancel)) is RefusalException);
    }

    [Fact]
    public async Task Further_hsms_follow_the_first_one_and_are_named_in_the_command_that_continues()
    {
        await using var one = Create();
        await using var three = Create(hsms: 3);

        Assert.Empty(one.OptionsToContinue);
        Assert.Equal((3, "--hsms 3"), (three.HsmCount, string.Join(' ', three.OptionsToContinue)));
        Assert.Equal(("crypto_user", Role.CryptoUser), Assert.Single(three.Users));
        Assert.Equal(_layout.Ceremony, three.ChooseHsm(null!, 0).Ceremony);
        Assert.Equal("file", three.ChooseHsm(null!, 0).RootOfTrust);
        Assert.Null(three.ChooseHsm(null!, 1).RootOfTrust);
    }

    [Fact]
    public async Task Existing_settings_of_the_console_are_kept()
    {
        await using var setup = Create();
        new ConsoleFiles(_layout).Write(new(ConsoleSettings.CurrentFormat, "127.0.0.1:1", 45, []));

        setup.CreateEndpoint();

        Assert.Equal(45, new ConsoleFiles(_layout).Read()!.IdleMinutes);
    }

    [Fact]
    public async Task Messages_name_the_password_file_of_each_user()
    {
        await using var setup = Create();
        setup.Cluster = new("cluster-abcdefghijk", "FIPS", default);

        Assert.Equal($"cluster-abcdefghijk is active; the admin's password is in {_folder["customer/admin.password"]}", setup.DescribeActivation());
        Assert.Equal($"created the crypto user app; its password is in {_folder["customer/app.password"]}", setup.DescribeUser("app", Role.CryptoUser));
    }

    [Fact]
    public async Task Further_hsm_is_not_awaited()
    {
        await using var setup = Create(hsms: 2);
        var cluster = new DeployedCluster("cluster-abcdefghijk", "FIPS", default);
        var first = new HsmRecord("hsm-aaaaaaaaaaa", cluster.Cluster, "127.0.0.2", "file", "a");
        var second = new HsmRecord("hsm-bbbbbbbbbbb", cluster.Cluster, "127.0.0.3", "file", "b");
        DeploymentFile.Change(_layout, record => record with { Clusters = [cluster], Hsms = [first, second] });
        setup.Cluster = cluster;

        Assert.Equal(HsmRunState.Starting, await setup.StartAsync(null!, second, Cancel));
    }

    private QuickstartSetup Create(bool? wantsEtcd = null, int hsms = 1) => new(_layout, "FIPS", hsms, wantsEtcd, isVerbose: false);
}
