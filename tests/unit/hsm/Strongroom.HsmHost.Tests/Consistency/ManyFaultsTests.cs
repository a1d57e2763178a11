using System.Globalization;
using System.Net;
using Strongroom.Faults;
using Strongroom.HsmHost.Membership;

namespace Strongroom.HsmHost.Consistency;

/// <summary>Three HSMs answer as one while everything around them fails: processes, links, disks and clocks. docs/security/faults.md has the outcomes.</summary>
[SystemTest(Needs.Root)]
public sealed class ManyFaultsTests : IDisposable
{
    private const int FirstGroup = 64_100;
    private const int Members = 3;
    private const int Hour = 3600;
    private readonly TestFolder _folder = new();

    private string Gate => _folder.File("gate");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public Task History_is_consistent_with_etcd_and_a_few_faults() => OverEtcdAsync(rounds: 1, faults: 3);

    [Fact(Explicit = true)]
    public Task History_is_consistent_with_etcd_and_a_thousand_faults() => OverEtcdAsync(rounds: 200, faults: 5);

    [Fact(Explicit = true)]
    public Task History_is_consistent_with_SQLite_and_five_hundred_faults() => OverSqliteAsync(rounds: 100);

    // Each HSM has a clock and a boot id of its own, as on a machine of its own.
    private async Task OverEtcdAsync(int rounds, int faults)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Only root can cut connections.");
        using var firewall = new Firewall();
        await using var etcd = await EtcdServers.StartAsync(Members, FirstGroup + 10, "--unsafe-no-fsync");
        await using var cluster = await TestCluster.StartAsync(3, etcd.Location(TestCluster.Id), hsm =>
            [.. Firewall.InGroup(FirstGroup + hsm), .. Machine(hsm)]
        );
        var members = etcd.Addresses.Select(IPEndPoint.Parse).ToList();
        var kinds = new ClusterFaults(cluster);
        AddClocks(kinds, clocks: 3);

        var member = 0;
        kinds.Add(
            "member of etcd killed",
            random => etcd.KillAsync(member = random.Next(Members)),
            async () =>
            {
                etcd.Start(member);
                await etcd.HealthyAsync();
            }
        );
        kinds.Add(
            "member of etcd stopped",
            random =>
            {
                etcd.Signal(member = random.Next(Members), "STOP");
                return Task.CompletedTask;
            },
            () =>
            {
                etcd.Signal(member, "CONT");
                return etcd.HealthyAsync();
            }
        );
        kinds.Add("etcd compacted", _ => etcd.CompactAsync());
        AddCut("HSM cut off from etcd", random => firewall.Cut(FirstGroup + random.Next(3), members));
        AddCut("HSM cut off from a member of etcd", random => firewall.Cut(FirstGroup + random.Next(3), members[random.Next(Members)]));
        AddCut("member of etcd cut off from the others", random => firewall.Cut(FirstGroup + 10 + random.Next(Members), etcd.Peers));
        AddCut("clients cut off from an HSM", random => firewall.Cut(Firewall.Root, kinds.Draw(random).EndPoint));
        await HistoryRounds.RunAsync(cluster, kinds, rounds, faults);

        void AddCut(string name, Action<Chance> cut) =>
            kinds.Add(
                name,
                random =>
                {
                    cut(random);
                    return Task.CompletedTask;
                },
                () =>
                {
                    firewall.Mend();
                    return Task.CompletedTask;
                }
            );
    }

    private async Task OverSqliteAsync(int rounds)
    {
        var store = Directory.CreateDirectory(_folder.File("store")).FullName;
        using var disk = new SmallDisk(store, mebibytes: 32);
        await using var cluster = await TestCluster.StartAsync(3, Path.Combine(store, "store.db"), _ => OneMachine());
        var faults = new ClusterFaults(cluster);
        AddClocks(faults, clocks: 1);
        faults.Add("disk full", _ => Task.Run(disk.Fill), () => Task.Run(disk.MakeRoom));
        faults.Add("disk silent", _ => File.WriteAllTextAsync(Gate, ""), () => Task.Run(() => File.Delete(Gate)));
        await HistoryRounds.RunAsync(cluster, faults, rounds, faultsOfRound: 5);
    }

    private string[] Machine(int hsm)
    {
        File.WriteAllText(_folder.File($"boot-{hsm}"), $"{Guid.NewGuid()}\n");
        return HostProgram.Build(
            _folder.File($"host-{hsm}"),
            ["machine.c", "gated.c"],
            ("CLOCK_AHEAD", Clock(hsm)),
            ("BOOT_ID", _folder.File($"boot-{hsm}")),
            ("GATE", Gate)
        );
    }

    // For all HSMs together.
    private string[] OneMachine() =>
        HostProgram.Build(
            _folder.File("host"),
            ["machine.c", "gated.c"],
            ("CLOCK_AHEAD", Clock(0)),
            ("BOOT_ID", "/proc/sys/kernel/random/boot_id"),
            ("GATE", Gate)
        );

    private string Clock(int hsm) => _folder.File($"clock-{hsm}");

    // A clock that was changed is not set back.
    private void AddClocks(ClusterFaults faults, int clocks) =>
        faults.Add("clock set", random =>
            File.WriteAllTextAsync(Clock(random.Next(clocks)), (random.Next(2 * Hour) - Hour).ToString(CultureInfo.InvariantCulture))
        );
}
