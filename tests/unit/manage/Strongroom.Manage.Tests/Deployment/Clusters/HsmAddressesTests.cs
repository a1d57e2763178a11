using System.Net;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Manage.Tests.Deployment.Processes;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clusters;

public sealed class HsmAddressesTests : IDisposable
{
    private const string Cluster = "cluster-abcdefghijk",
        First = "hsm-aaaaaaaaaaa",
        Second = "hsm-bbbbbbbbbbb";
    private readonly TemporaryDirectory _folder = new();

    public HsmAddressesTests()
    {
        Layout.Create();
        DeploymentFile.Change(Layout, record => record with { Hsms = [Hsm(First, "127.0.0.1"), Hsm(Second, "127.0.0.2")] });
        new ClientConfiguration(
            [
                new ClientConfiguration.Cluster(
                    Cluster,
                    "hsm1",
                    "ca.crt",
                    "",
                    [.. new[] { "10.0.0.9", "127.0.0.1", "127.0.0.2" }.Select(address => new ClientConfiguration.Hsm(address, 2223))]
                ),
            ],
            new ClientConfiguration.Logging("log", "info")
        ).Write(Layout);
    }

    private Layout Layout => new(_folder.Path);

    [Fact]
    public void Clients_follow_HSMs_that_exchange_their_addresses_and_keep_those_of_other_machines()
    {
        var moved = new HsmAddresses(Layout).RecordAddresses(new Dictionary<string, string> { [First] = "127.0.0.2", [Second] = "127.0.0.1" });

        Assert.Equal([First, Second], moved);
        Assert.Equal(["127.0.0.2", "127.0.0.1"], DeploymentFile.Read(Layout).Hsms.Select(hsm => hsm.Address));
        Assert.Matches("""(?s)"10\.0\.0\.9".*"127\.0\.0\.2".*"127\.0\.0\.1".*""", File.ReadAllText(ClientConfiguration.PathIn(Layout)));
    }

    [Fact]
    public void Each_cluster_follows_only_its_own_HSMs_that_have_moved()
    {
        const string Third = "hsm-ccccccccccc";
        var other = Hsm(Third, "127.0.0.1") with { Cluster = "cluster-zzzzzzzzzzz" };
        DeploymentFile.Change(Layout, record => record with { Hsms = [other, .. record.Hsms] });
        var serving = new Dictionary<string, string>
        {
            [First] = "127.0.0.1",
            [Second] = "127.0.0.5",
            [Third] = "127.0.0.6",
            ["hsm-ddddddddddd"] = "127.0.0.7",
        };

        Assert.Equal([Third, Second], new HsmAddresses(Layout).RecordAddresses(serving));

        Assert.Empty(new HsmAddresses(Layout).RecordAddresses(serving));
        Assert.Equal(["127.0.0.6", "127.0.0.1", "127.0.0.5"], DeploymentFile.Read(Layout).Hsms.Select(hsm => hsm.Address));
        Assert.Matches("""(?s)"10\.0\.0\.9".*"127\.0\.0\.1".*"127\.0\.0\.5".*""", File.ReadAllText(ClientConfiguration.PathIn(Layout)));
    }

    [Fact]
    public void Set_changes_only_the_address_in_a_file_with_comments()
    {
        const string Text = """
            {
              // "address": "127.0.0.9", until June
              "hsm": "hsm-aaaaaaaaaaa", "address" : "127.0.0.1",
              "audit": { "address": "127.0.0.1" },
            }
            """;
        var id = HsmId.Parse(First);
        Directory.CreateDirectory(Layout.Hsm(id));
        File.WriteAllText(Layout.HsmSettings(id), Text);
        var free = HsmAddress.Choose(new HashSet<string>());

        new HsmAddresses(Layout).Set(Hsm(First, "127.0.0.1"), free);

        Assert.Equal(Text.Replace("""" : "127.0.0.1"""", $"""" : "{free}"""", StringComparison.Ordinal), File.ReadAllText(Layout.HsmSettings(id)));
        Assert.Contains(
            "another HSM",
            Assert.Throws<RefusalException>(() => new HsmAddresses(Layout).Set(Hsm(First, "127.0.0.1"), IPAddress.Parse("127.0.0.2"))).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Set_withdraws_a_new_address_before_the_HSM_uses_it()
    {
        var id = HsmId.Parse(First);
        Directory.CreateDirectory(Layout.Hsm(id));
        File.WriteAllText(Layout.HsmSettings(id), """{"address": "127.0.0.9"}""");

        new HsmAddresses(Layout).Set(Hsm(First, "127.0.0.1"), IPAddress.Loopback);

        Assert.Equal("127.0.0.1", HsmSettings.ReadAddress(Layout, id));
    }

    [Fact]
    public async Task Loop_records_the_address_that_an_HSM_reports_and_skips_a_stopped_HSM()
    {
        await using var machine = new ScriptedHsms();
        var stopped = machine.Add();
        var moved = machine.Add();
        stopped.Stop();
        var reply = new DescribeHsmReply(moved.Name, Cluster, 0, "", "file", "127.0.0.5:2223", 0, 0, 0, []);
        moved.On((DescribeHsmRequest _) => reply);
        HsmSettings.WriteAddress(machine.Layout, stopped.Deployed.Id, IPAddress.Parse("127.0.0.6"));
        HsmSettings.WriteAddress(machine.Layout, moved.Deployed.Id, IPAddress.Parse("127.0.0.7"));
        using var stop = new CancellationTokenSource();
        var log = new LoggedLines();

        var following = new HsmAddresses(machine.Layout).RunAsync(log, stop.Token);
        await Waiting.UntilAsync(() => following.IsCompleted || Addresses() != "127.0.0.1 127.0.0.1");
        await stop.CancelAsync();
        await following;

        Assert.Equal("127.0.0.1 127.0.0.5", Addresses());
        Assert.StartsWith($"{moved.Name} serves at 127.0.0.5 now", Assert.Single(log.Lines));

        string Addresses() => string.Join(' ', DeploymentFile.Read(machine.Layout).Hsms.Select(hsm => hsm.Address));
    }

    [Fact]
    public async Task Loop_logs_a_damaged_deployment_file_and_survives_it()
    {
        await File.WriteAllTextAsync(Layout.DeploymentFile, "{", TestContext.Current.CancellationToken);
        using var stop = new CancellationTokenSource();
        var log = new LoggedLines();

        var following = new HsmAddresses(Layout).RunAsync(log, stop.Token);
        await stop.CancelAsync();
        await following;

        Assert.Contains(Layout.DeploymentFile, log.Lines.First());
    }

    [Fact]
    public void Move_is_not_recorded_until_the_clients_have_it()
    {
        File.WriteAllText(ClientConfiguration.PathIn(Layout), "{");
        var serving = new Dictionary<string, string> { [First] = "127.0.0.5" };

        Assert.Throws<RefusalException>(() => new HsmAddresses(Layout).RecordAddresses(serving));

        Assert.Equal("127.0.0.1", DeploymentFile.Read(Layout).Hsms[0].Address);
    }

    public void Dispose() => _folder.Dispose();

    private static HsmRecord Hsm(string id, string address) => new(id, Cluster, address, "file", "a");
}
