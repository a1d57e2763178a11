using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Hsms.Pool;

namespace Strongroom.Manage.Tests.Deployment.Hsms;

public sealed class PoolHostsTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    [Theory]
    [InlineData("passphrase", true)]
    [InlineData("file", false)]
    public async Task Add_refuses_a_machine_when_the_API_cannot_unseal_its_HSMs(string root, bool isRefused)
    {
        var (layout, cluster, hsm) = (new Layout(_folder.Path), new DeployedCluster(ClusterId.New().Value, "FIPS", default), HsmId.New());
        Directory.CreateDirectory(layout.Hsm(hsm));
        await File.WriteAllTextAsync(
            layout.HsmSettings(hsm),
            $$"""{"store":"etcd://10.0.0.1:2379/{{cluster.Cluster}}?ca=/a"}""",
            TestContext.Current.CancellationToken
        );
        DeploymentFile.Change(layout, deployment =>
            deployment with
            {
                Clusters = [cluster],
                Hsms = [new HsmRecord(hsm.Value, cluster.Cluster, "127.0.0.1", root, "a")],
            }
        );
        var hosts = new PoolHosts(layout, TimeProvider.System);

        var refusal = await Record.ExceptionAsync(() =>
            hosts.AddAsync(new PoolHost("10.0.0.12", "b", ["true"], "/srv/strongroom", "", "", ""), TestContext.Current.CancellationToken)
        );

        Assert.Equal(isRefused, refusal is RefusalException { Problem: Problem.PassphraseNeeded });
        Assert.Equal(isRefused ? 0 : 1, hosts.Read().Hosts.Length);
    }

    [Theory]
    [InlineData("ssh", "host", "-o BatchMode=yes host line")]
    [InlineData("ssh", "-obatchmode=no", "-obatchmode=no line")]
    [InlineData("other", "host", "host line")]
    public async Task Run_starts_ssh_in_batch_mode(string program, string argument, string expected)
    {
        var path = Path.Combine(_folder.Path, program);
        await File.WriteAllTextAsync(path + ".text", "#!/bin/sh\nprintf %s \"$*\"\n", TestContext.Current.CancellationToken);

        // Another process writes the script. A file that this process has open for writing may be busy, because its children inherit it for a moment.
        await Host("sh", "-c").RunAsync($"install -m 700 '{path}.text' '{path}'", "", TestContext.Current.CancellationToken);
        Assert.Equal(expected, await Host(path, argument).RunAsync("line", "", TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task Run_reports_the_message_of_a_program_that_ends_before_it_reads_its_input()
    {
        var refusal = await Assert.ThrowsAsync<RefusalException>(() =>
            Host("sh", "-c").RunAsync("echo Host key verification failed. >&2; exit 255", new string('x', 1 << 20), TestContext.Current.CancellationToken)
        );
        Assert.Equal("127.0.0.1: Host key verification failed.", refusal.Message);
    }

    private static PoolHost Host(params string[] reach) => new("127.0.0.1", "b", reach, "/srv/strongroom", "", "", "");

    public void Dispose() => _folder.Dispose();
}
