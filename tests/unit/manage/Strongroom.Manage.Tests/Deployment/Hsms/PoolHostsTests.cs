using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Hsms.Pool;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Manage.Tests.Deployment.Machines.Joining;
using Strongroom.Wire;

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
        var enroll = $"hsm enroll --cluster {cluster.Cluster} --zone b --address 10.0.0.12 --root-of-trust passphrase";
        Assert.Equal(isRefused ? enroll : null, (refusal as RefusalException)?.Subject);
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

    [Fact]
    public async Task Interrupted_join_keeps_its_machine_until_the_hsm_is_deleted()
    {
        const string Hsm = "hsm-aaaaaaaaaaa";
        var (cancel, cluster) = (TestContext.Current.CancellationToken, new DeployedCluster("cluster-aaaaaaaaaaa", "FIPS", default));
        var (hosts, host) = (new PoolHosts(new Layout(_folder["dir"]), TimeProvider.System), RecordingHost());
        await hosts.AddAsync(host with { Zone = "c" }, cancel);
        await hosts.AddAsync(host, cancel);
        Assert.Null(hosts.Choose(Hsm, cluster.Cluster, "c"));
        Assert.Equal(host.Address, hosts.Choose(Hsm, cluster.Cluster, "b")?.Address);

        for (var attempt = 0; attempt < 2; attempt++)
        {
            var refusal = await Assert.ThrowsAsync<RefusalException>(() => hosts.JoinAsync(host, cluster, Hsm, ["a:1", "b:2"], "", cancel));
            Assert.StartsWith("The application of 127.0.0.1 is of another kind", refusal.Message, StringComparison.Ordinal);
        }

        Assert.StartsWith(
            $"hsm enroll --dir {_folder.Path} --cluster {cluster.Cluster} --hsm {Hsm} --zone b --address 127.0.0.1 --etcd-endpoints a:1,b:2 --etcd-ca /ca --etcd-cert /crt --etcd-key /key --out ",
            LastCall(),
            StringComparison.Ordinal
        );
        Assert.Equal(new PoolHsm(Hsm, cluster.Cluster, host.Address), Assert.Single(hosts.Read().Hsms));
        Assert.Null(hosts.Choose("hsm-bbbbbbbbbbb", cluster.Cluster, "b"));
        Assert.NotNull(hosts.Choose("hsm-bbbbbbbbbbb", "cluster-bbbbbbbbbbb", "b"));
        Assert.NotNull(hosts.Choose(Hsm, cluster.Cluster, "b"));
        Assert.Throws<RefusalException>(() => hosts.Remove(host.Address));

        await File.WriteAllTextAsync(_folder["strongroom.json"], Hsm, cancel);
        await hosts.DeleteAsync(host, cluster.Cluster, "hsm-bbbbbbbbbbb", cancel);
        Assert.StartsWith("hsm enroll", LastCall(), StringComparison.Ordinal);
        Assert.NotNull(hosts.HostOf(Hsm));

        await hosts.DeleteAsync(host, cluster.Cluster, Hsm, cancel);
        Assert.Equal($"cluster delete --dir {_folder.Path} {cluster.Cluster} --yes", LastCall());
        hosts.Remove(host.Address);
        Assert.Empty(hosts.Read().Hosts);
    }

    [Fact]
    public async Task Erase_returns_the_receipt_only_when_the_command_succeeds()
    {
        var cancel = TestContext.Current.CancellationToken;

        var receipt = await PoolHosts.EraseAsync(RecordingHost(), "hsm-aaaaaaaaaaa", cancel);

        Assert.Equal("written"u8.ToArray(), receipt.ToArray());
        Assert.StartsWith($"hsm leave --dir {_folder.Path} hsm-aaaaaaaaaaa --out ", LastCall(), StringComparison.Ordinal);
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => PoolHosts.EraseAsync(RecordingHost(exitCode: 3), "hsm-aaaaaaaaaaa", cancel));
        Assert.Equal("127.0.0.1: sh failed with exit code 3 and said nothing.", refusal.Message);
    }

    [Fact]
    public async Task Join_asks_for_a_FIPS_module_when_an_hsm_of_the_cluster_has_one()
    {
        using var machine = new MachineFolder();
        machine.AddHsm();
        machine.AddHsm(json: """{"fips":{"module":"/fips.so","config":"/cnf"}}""");
        var hosts = new PoolHosts(machine.Layout, TimeProvider.System);

        await Assert.ThrowsAsync<RefusalException>(() =>
            hosts.JoinAsync(RecordingHost(), machine.Cluster, "hsm-aaaaaaaaaaa", ["a:1"], "", TestContext.Current.CancellationToken)
        );

        Assert.Contains("--etcd-key /key --machine-fips-module --out ", LastCall(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Add_refuses_a_machine_that_cannot_be_reached()
    {
        var hosts = new PoolHosts(new Layout(_folder.Path), TimeProvider.System);

        await Assert.ThrowsAsync<RefusalException>(() => hosts.AddAsync(Host(_folder["missing"]), TestContext.Current.CancellationToken));

        Assert.Empty(hosts.Read().Hosts);
    }

    [Fact]
    public async Task Join_sends_the_admission_and_its_hash_to_the_machine()
    {
        await using var site = new ScriptedServingHsm();
        new CeremonyRoots(_folder["roots"]).Create("Example", [], site.Time.GetUtcNow());
        site.Hsm.On((AdmitRemoteHsmRequest _) => new AdmitRemoteHsmReply(new byte[] { 7 }));
        var application = Applicant.ApplicationTo(site.Cluster.Cluster);
        SentFile.Write(_folder["application"], application, SentJson.Default.SentApplication);
        var script = $$"""
            cd '{{_folder.Path}}'
            strongroom() {
                for last; do :; done
                if [ "$2" = enroll ]; then cp application "$last"; return; fi
                cp "$5" admission && printf '%s|' "$1" "$2" "$3" "$4" "$6" "$7" >call
            }
            eval "$1"
            """;
        var host = Host("sh", "-c", script, "sh") with { Directory = "/a folder" };
        var (hosts, cancel) = (new PoolHosts(site.Layout, site.Time), TestContext.Current.CancellationToken);

        await hosts.JoinAsync(host, site.Cluster, Applicant.Hsm, ["a:1"], _folder["roots"], cancel);

        Assert.StartsWith("hsm|join|--dir|/a folder|--sha256|", LastCall());
        var sent = SentFile.Read(_folder["admission"], LastCall().Split('|')[^2], SentJson.Default.SentAdmission);
        Assert.Equal($"{Applicant.Hsm} 07", $"{sent.Hsm} {Convert.ToHexString(sent.Admission)}");

        var failing = Host("sh", "-c", script.Replace(">call", ">call; return 4", StringComparison.Ordinal), "sh");
        var refusal = await Assert.ThrowsAsync<RefusalException>(() =>
            hosts.JoinAsync(failing, site.Cluster, Applicant.Hsm, ["a:1"], _folder["roots"], cancel)
        );
        Assert.Contains("exit code 4", refusal.Message);
    }

    [Fact]
    public async Task Add_keeps_the_other_machines_and_ignores_a_cluster_that_is_not_in_etcd()
    {
        using var machine = new MachineFolder();
        machine.AddHsm(root: "passphrase");
        var hosts = new PoolHosts(machine.Layout, TimeProvider.System);

        await hosts.AddAsync(Host("true"), TestContext.Current.CancellationToken);
        await hosts.AddAsync(Host("true") with { Address = "127.0.0.2" }, TestContext.Current.CancellationToken);

        Assert.Equal("127.0.0.1 127.0.0.2", string.Join(' ', hosts.Read().Hosts.Select(host => host.Address)));
        Assert.Empty(hosts.PassphraseClusters);
    }

    [Fact]
    public async Task Failed_commands_are_reported_and_their_hsms_stay_listed()
    {
        using var machine = new MachineFolder();
        var (hosts, host) = (new PoolHosts(machine.Layout, TimeProvider.System), RecordingHost(exitCode: 3));
        var cancel = TestContext.Current.CancellationToken;
        string[] hsms = ["hsm-aaaaaaaaaaa", "hsm-bbbbbbbbbbb"];
        await hosts.AddAsync(Host("true"), cancel);
        await File.WriteAllTextAsync(_folder["strongroom.json"], hsms[0], cancel);

        foreach (var hsm in hsms)
        {
            var refusal = await Assert.ThrowsAsync<RefusalException>(() => hosts.JoinAsync(host, machine.Cluster, hsm, ["a:1"], "", cancel));
            Assert.Contains("exit code 3", refusal.Message);
        }

        await Assert.ThrowsAsync<RefusalException>(() => hosts.DeleteAsync(host, MachineFolder.ClusterName, hsms[0], cancel));

        Assert.Equal(hsms, hosts.Read().Hsms.Select(placed => placed.Hsm));
    }

    // On this machine, strongroom is a shell function. It records its arguments, and `host` commands write the file that --out names.
    private PoolHost RecordingHost(int exitCode = 0)
    {
        var script = $$"""
            strongroom() {
                printf %s "$*" >'{{_folder["call"]}}'
                for last; do :; done
                if [ "$1" = hsm ]; then printf written >"$last"; fi
                return {{exitCode}}
            }
            eval "$1"
            """;
        return new("127.0.0.1", "b", ["sh", "-c", script, "sh"], _folder.Path, "/ca", "/crt", "/key");
    }

    private string LastCall() => File.ReadAllText(_folder["call"]);

    private static PoolHost Host(params string[] reach) => new("127.0.0.1", "b", reach, "/srv/strongroom", "", "", "");

    public void Dispose() => _folder.Dispose();
}
