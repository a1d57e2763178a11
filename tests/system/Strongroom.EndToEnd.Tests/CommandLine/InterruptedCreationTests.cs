using System.Text.Json;
using Strongroom.EndToEnd.Tests.CloudHsmCli;

namespace Strongroom.EndToEnd.Tests.CommandLine;

/// <summary>Quickstart ends after the HSM has created the cluster, and before the activation code is stored.</summary>
public sealed class InterruptedCreationTests : IDisposable
{
    private readonly TestDeployment _deployment = new();

    public void Dispose() => _deployment.Dispose();

    /// <summary>Runs a command that can't store the code, because a folder has the file's name. It leaves the same state as a command that is killed.</summary>
    internal static void LoseCode(TestDeployment deployment, params string[] command)
    {
        var obstacle = Directory.CreateDirectory(Path.Combine(deployment.Dir, "customer", "activation-code"));
        deployment.Strongroom(command).MustFail("activation-code");
        obstacle.Delete();
    }

    [Fact]
    public void Quickstart_replaces_its_own_cluster_when_the_code_was_lost()
    {
        LoseCode(_deployment, "quickstart", "--mode", "FIPS");
        var lost = Cluster().GetProperty("cluster").GetString();

        _deployment.Strongroom("quickstart").MustSucceed();

        var cluster = Cluster();
        Assert.NotEqual(lost, cluster.GetProperty("cluster").GetString());
        Assert.Equal(("ACTIVE", "FIPS"), (cluster.GetProperty("state").GetString(), cluster.GetProperty("mode").GetString()));
    }

    [Fact]
    public void Quickstart_keeps_a_cluster_that_another_command_created()
    {
        Programs.Run($"{Programs.Repository}/strongroom", ["ceremony", "create", "--no-passphrase", "--out", $"{_deployment.Dir}/ceremony"]).MustSucceed();
        _deployment.Strongroom("cluster", "create").MustSucceed();
        var created = Cluster().GetProperty("cluster").GetString();
        Assert.StartsWith("-----BEGIN", Json("cluster", "csr", "show").GetProperty("csr").GetString(), StringComparison.Ordinal);
        Assert.Contains(Json("cluster", "certificate", "export", "--out", _deployment.Dir).EnumerateArray(), path => File.Exists(path.GetString()));

        _deployment.Strongroom("quickstart").MustFail("waits for its activation code");

        Assert.Equal(created, Cluster().GetProperty("cluster").GetString());
    }

    // On a busy machine the key may be pressed after the creation. Then the test passes without showing anything.
    [Fact]
    public void Ctrl_C_waits_until_the_code_is_stored()
    {
        using (var terminal = new PseudoTerminal($"{Programs.Repository}/strongroom quickstart --dir {_deployment.Dir}", new Dictionary<string, string>()))
        {
            Waiting.Until(() => Has("unfinished-cluster") || Has("activation-code") || Has("admin.password"), "the creation has begun");
            terminal.Interrupt();
        }

        Waiting.Until(() => !Has("unfinished-cluster"), "the creation has ended");
        Assert.True(Has("activation-code") || Has("admin.password"));
    }

    private bool Has(string file) => File.Exists(Path.Combine(_deployment.Dir, "customer", file));

    private JsonElement Cluster() => Assert.Single(Json("cluster", "list").EnumerateArray());

    private JsonElement Json(params string[] command) => JsonElement.Parse(_deployment.Strongroom([.. command, "--json"]).MustSucceed().Output);
}
