using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.Deployment;
using Strongroom.Deployment.Machines;

namespace Strongroom.AdminCli.Tests.Clusters;

[Collection(typeof(AloneInProcess))]
public sealed class StoreOptionTests
{
    private const string Options = "--etcd-endpoints 127.0.0.1:1,127.0.0.1:2 --etcd-ca ca --etcd-cert cert --etcd-key key";
    private const string Variables = "ETCDCTL_ENDPOINTS=127.0.0.1:1,127.0.0.1:2 ETCDCTL_CACERT=ca ETCDCTL_CERT=cert ETCDCTL_KEY=key";
    private const string Found = "127.0.0.1:1,127.0.0.1:2 HERE/ca HERE/cert HERE/key";

    [Theory]
    [InlineData("", "", "no etcd")]
    [InlineData("", Variables, "no etcd")]
    [InlineData("--store sqlite", "STRONGROOM_DEFAULT_STORE=etcd", "no etcd")]
    [InlineData($"--store etcd {Options}", "", Found)]
    [InlineData("", $"STRONGROOM_DEFAULT_STORE=etcd {Variables}", Found)]
    [InlineData("--store etcd", "", "--etcd-endpoints is missing")]
    [InlineData("--store etcd", "ETCDCTL_ENDPOINTS=", "--etcd-endpoints is missing")]
    [InlineData("--store etcd --etcd-cert lost", Variables, "There is no file HERE/lost, which --etcd-cert names.")]
    [InlineData("--store etcd --etcd-key lost", Variables, "There is no file HERE/lost, which --etcd-key names.")]
    [InlineData("--etcd-cert cert", "", "--etcd-cert is for a cluster whose records are in etcd.")]
    public void Etcd_is_named_by_options_or_variables(string options, string variables, string expected)
    {
        using var folder = new IdleFolder(variables);
        Array.ForEach(["ca", "cert", "key"], file => File.WriteAllText(file, ""));
        var result = "no etcd";

        var failure = Record.Exception(() =>
        {
            if (StoreOption.Find(IdleFolder.Parse($"init {options}")) is { } etcd)
            {
                result = $"{string.Join(',', etcd.Endpoints)} {etcd.Ca} {etcd.Certificate} {etcd.Key}";
            }
        });

        Assert.StartsWith(expected, IdleFolder.Shorten(failure?.Message ?? result), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "", "old", null)]
    [InlineData("--store etcd", "", "old", "old")]
    [InlineData("--store etcd --machine new", "", "old", "new")]
    [InlineData("--machine new", "", "old", "new")]
    [InlineData("--machine new", "STRONGROOM_DEFAULT_STORE=etcd", null, "new")]
    [InlineData("--store etcd --etcd-ca ca", "", "old", null)]
    [InlineData("--store etcd", "ETCDCTL_ENDPOINTS= ETCDCTL_CACERT=ca", "old", "old")]
    [InlineData("--machine new", "STRONGROOM_DEFAULT_STORE=", "old", "new")]
    [InlineData("--store etcd", Variables, "old", null)]
    public void Machine_is_named_only_for_an_etcd_that_strongroom_runs(string options, string variables, string? earlier, string? expected)
    {
        using var folder = new IdleFolder(variables);

        Assert.Equal(expected, StoreOption.FindMachineName(IdleFolder.Parse($"init {options}"), earlier));
    }

    [Theory]
    [InlineData("", "", null)]
    [InlineData("--store sqlite", "", "old")]
    [InlineData("", "STRONGROOM_DEFAULT_STORE=sqlite", "old")]
    [InlineData("--store etcd", Variables, "old")]
    public void Machine_is_refused_for_another_store(string options, string variables, string? earlier)
    {
        using var folder = new IdleFolder(variables);

        Assert.Throws<RefusalException>(() => StoreOption.FindMachineName(IdleFolder.Parse($"init --machine new {options}"), earlier));
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("sqlite", "")]
    [InlineData("etcd", "")]
    [InlineData("mysql", "STRONGROOM_DEFAULT_STORE must be sqlite or etcd.")]
    public void Variable_must_name_a_known_store(string store, string expected)
    {
        using var folder = new IdleFolder($"STRONGROOM_DEFAULT_STORE={store}");

        var errors = IdleFolder.Parse("cluster create").Errors.Select(error => error.Message);

        Assert.Equal(expected, errors.FirstOrDefault(""));
    }

    [Fact]
    public void Machine_has_its_default_name_in_a_first_run()
    {
        using var folder = new IdleFolder();

        Assert.Equal(Machine.DefaultName, StoreOption.FindMachineName(IdleFolder.Parse("init --store etcd"), null));
    }

    [Fact]
    public void Options_to_resume_have_absolute_paths_and_concern_only_the_store()
    {
        using var folder = new IdleFolder();

        var words = StoreOption.ArgumentsToResume(IdleFolder.Parse($"init --store etcd --host-name kms {Options} --machine a"));

        Assert.Equal(
            "--store etcd --etcd-endpoints 127.0.0.1:1,127.0.0.1:2 --etcd-ca HERE/ca --etcd-cert HERE/cert --etcd-key HERE/key --machine a",
            IdleFolder.Shorten(string.Join(' ', words))
        );
    }
}
