using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Machines.Speed;
using Strongroom.Store.Etcd.Administration;

namespace Strongroom.Manage.Tests.Deployment.Health;

public sealed class SpeedTests
{
    private static readonly MachineState Quick = Healthy.Machine("b").State! with { Speed = new(Ms(2), IsSlow: false) };

    private static readonly Dictionary<string, MachineState> Reports = new()
    {
        ["quick"] = Quick,
        ["slow"] = Quick with { Speed = new(Ms(300), IsSlow: true) },
        ["nearly slow"] = Quick with { Speed = new(Ms(140), IsSlow: false) },
        ["sealed"] = Quick with { Hsm = "sealed" },
        ["earlier release"] = Quick with { Speed = null },
    };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    // Each letter is a round: q is quick, m is between the two limits, and S is slow. The verdicts have S while the disk counts as slow.
    [Theory]
    [InlineData("qSSSqSSSq", ".........")]
    [InlineData("mmmmmmmmm", ".........")]
    [InlineData("SSSSqqqqqqqqqqqqqqq", "...SSSSSSSSSSSSSS..")]
    [InlineData("SSSSmmmmmmmmmmmmmmmm", "...SSSSSSSSSSSSSSSSS")]
    [InlineData("SSSSqqqqSqqqqSqqqqSqqqqS", "...SSSSSSSSSSSSSSSSSSSSS")]
    public void Disk_becomes_slow_quickly_and_recovers_slowly(string rounds, string verdicts)
    {
        var (disk, times) = (
            new DiskHistory(),
            new Dictionary<char, int>
            {
                ['q'] = 5,
                ['m'] = 120,
                ['S'] = 300,
            }
        );
        Assert.Equal(
            verdicts,
            string.Concat(
                rounds.Select(round =>
                {
                    disk.Add(Ms(times[round]));
                    return disk.IsSlow ? 'S' : '.';
                })
            )
        );
    }

    // q: 80 ms. F: far. L: one of the packets is lost. R: all are repeated, because a cut link returns. -: no answer.
    [Theory]
    [InlineData("qqqqqq", "......")]
    [InlineData("qLqqqL", "......")]
    [InlineData("q----RRqqqq", "...........")]
    [InlineData("FFFFq", "...SS")]
    [InlineData("LLLqqqqqqqqqqqqqqq", "..SSSSSSSSSSSSSS..")]
    [InlineData("LLL----", "..SSSS.")]
    public void Link_is_slow_if_it_is_long_or_keeps_losing_packets(string rounds, string verdicts)
    {
        var link = new LinkHistory();
        Assert.Equal(
            verdicts,
            string.Concat(
                rounds.Select(round =>
                {
                    link.Add([.. Enumerable.Range(0, link.Handshakes).Select(number => TripOf(round, number))]);
                    return link.IsSlow ? 'S' : '.';
                })
            )
        );

        static RoundTrip? TripOf(char round, int number) =>
            round switch
            {
                '-' => null,
                'R' => new(null),
                'L' when number == 0 => new(null),
                'F' => new(Ms(200)),
                _ => new(Ms(80)),
            };
    }

    [Theory]
    [InlineData(5, 0, "quick", "")]
    [InlineData(200, 0, "quick", "disk-slow too-slow")]
    [InlineData(200, 0, "sealed", "disk-slow")]
    [InlineData(200, 0, "slow", "cluster-slow")]
    [InlineData(200, 0, "nearly slow", "cluster-slow")]
    [InlineData(200, 0, "earlier release", "cluster-slow")]
    [InlineData(2000, 0, "slow", "disk-slow")]
    [InlineData(5, 1, "quick", "one-link-slow")]
    [InlineData(5, 2, "quick", "link-slow too-slow")]
    [InlineData(5, 2, "slow", "cluster-slow")]
    [InlineData(200, 0, "quick", "disk-slow too-slow", 2)]
    [InlineData(200, 0, "quick", "disk-slow", 3)]
    [InlineData(200, 0, "quick", "cluster-slow", 20)]
    [InlineData(5, 2, "quick", "link-slow too-slow", 7)]
    [InlineData(5, 2, "quick", "link-slow", 8)]
    public void Slow_machine_fails_its_health_check_only_while_a_faster_one_serves(int sync, int slowLinks, string other, string codes, int age = 0)
    {
        SpeedFacts.Link[] links = [new("b", Ms(1), slowLinks > 0 ? "lossy" : null), new("c", Ms(1), slowLinks > 1 ? "lossy" : null)];
        var facts = new SpeedFacts(Ms(sync), sync >= 150, links) { Others = [new("b", Reports[other], TimeSpan.FromSeconds(age))] };
        Assert.Equal(codes, string.Join(' ', facts.Diagnose().Select(finding => finding.Kind.Code)));
        Assert.Equal(codes.Contains("too-slow", StringComparison.Ordinal), new FindingList(facts.Diagnose()).FindObstacle(Calls.Aws) is not null);
    }

    [Fact]
    public void One_link_is_blamed_only_after_the_other_machine_had_time_to_judge_its_network()
    {
        var link = new LinkHistory();
        var verdicts = Enumerable
            .Range(0, 9)
            .Select(_ =>
            {
                link.Add([new(null), new(Ms(1))]);
                SpeedFacts.Link[] links = [new("b", Ms(1), link.IsSlow ? "lossy" : null) { IsNewlySlow = link.IsNewlySlow }, new("c", Ms(1), null)];
                return new SpeedFacts(Ms(5), false, links).Diagnose().Any() ? 'S' : '.';
            });
        Assert.Equal(".......SS", string.Concat(verdicts));
    }

    [Fact]
    public void Loss_on_one_link_gives_all_links_more_samples()
    {
        LinkHistory[] links = [new(), new()];
        Assert.Equal(2, LinkHistory.HandshakesFor(links));
        links[1].Add([new(null), new(Ms(1))]);
        Assert.Equal(10, LinkHistory.HandshakesFor(links));
    }

    [Theory]
    [InlineData(true, "one-link-slow")]
    [InlineData(false, "cluster-slow")]
    public void Slow_link_stays_a_fault_when_the_third_machine_is_lost(bool hasSilentMachine, string code)
    {
        var facts = new SpeedFacts(Ms(5), false, [new("c", Ms(1), "lossy")]) { HasSilentMachine = hasSilentMachine };
        Assert.Equal(code, Assert.Single(facts.Diagnose()).Kind.Code);
    }

    [Theory]
    [InlineData("one-link-slow", false)]
    [InlineData("job-failed", true)]
    public void Summary_promises_no_spare_machine_beside_a_slow_link(string fault, bool survives)
    {
        var reporting = Healthy.Machine("c") with { State = Quick with { Faults = [fault] } };
        var status = MachinesStatus.Of([Healthy.Machine("a"), Healthy.Machine("b"), reporting], 1, null);
        Assert.Equal(survives, status.Summary.Contains("survives", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false, 5000, "b")]
    [InlineData(false, 3000, null)]
    [InlineData(true, 5000, null)]
    public void Lead_goes_only_to_a_voter_that_has_caught_up(bool isLearner, ulong applied, string? successor)
    {
        var other = Healthy.Machine("b").Machine;
        var answers = new Dictionary<string, MemberStatus> { ["a"] = new(1, 1, false, 5000, 0, 0), ["b"] = new(2, 1, isLearner, applied, 0, 0) };
        var view = new MemberView("a", [new(1, "a", "", false), new(2, "b", other.PeerUrl, isLearner)], answers);
        Assert.Equal(successor, view.FindSuccessor([other])?.Name);
    }

    [Fact]
    public void Slow_disk_explains_the_silence_for_which_a_restart_would_be_advised()
    {
        var silent = Healthy.Status with { Hsms = [Healthy.Hsm with { State = HsmRunState.Down, IsSilent = true }] };
        Assert.Equal([FindingKind.HsmSilent], FaultsOf(silent));
        Assert.Equal([FindingKind.DiskSlow], FaultsOf(silent with { Reported = [new(FindingKind.DiskSlow, "disk", "slow")] }));

        static FindingKind[] FaultsOf(DeploymentStatus status) =>
            [.. new HealthFacts(status, DateTimeOffset.UnixEpoch).Diagnose().AtLeast(Severity.Fault).Select(finding => finding.Kind)];
    }

    [Theory]
    [InlineData(true, "ok", 1)]
    [InlineData(false, MachineState.Failing, 0)]
    public void Table_follows_the_findings_instead_of_an_older_report(bool serves, string apis, int spare)
    {
        var own = Healthy.Machine("a") with { IsOwn = true, State = Quick with { Apis = serves ? MachineState.Failing : "ok" } };
        var status = Healthy.Status with
        {
            Kms = Healthy.Status.Kms! with { IsServing = serves },
            Machines = MachinesStatus.Of([own, Healthy.Machine("b"), Healthy.Machine("c") with { State = Reports["sealed"] }], 1, null),
        };
        var shown = status.AgreeingWith(new HealthFacts(status, DateTimeOffset.UnixEpoch).Diagnose()).Machines!;
        Assert.Equal((apis, serves, spare), (shown.Machines[0].Apis, shown.Machines[0].Trouble is null, shown.SpareMachines));
    }

    [Fact]
    public async Task Check_that_outlasts_the_budget_is_left_out_and_named()
    {
        var budget = new TimeBudget(new CancellationToken(canceled: true));
        Assert.Equal((1, 0), (await budget.WaitOrFallBackAsync(Task.FromResult(1), 0, "the quick one"), budget.Findings.Length));
        Assert.Equal(0, await budget.WaitOrFallBackAsync(new TaskCompletionSource<int>().Task, 0, "the device"));
        Assert.Equal("there was no time to check the device", Assert.Single(budget.Findings).Text);
    }

    [Fact]
    public async Task Requests_to_a_hanging_folder_share_one_thread()
    {
        using var answer = new SemaphoreSlim(0);
        var calls = 0;
        var gate = new FolderGate(() =>
        {
            Interlocked.Increment(ref calls);
            answer.Wait(Cancel);
        });
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => gate.WaitForAnswerAsync(new CancellationToken(canceled: true)));
        var later = Task.WhenAll(Enumerable.Range(0, 30).Select(_ => gate.WaitForAnswerAsync(Cancel)));
        Assert.False(later.IsCompleted);
        answer.Release();
        await later;
        Assert.Equal(1, calls);
    }

    [Fact]
    public async Task Machine_that_misses_one_question_is_asked_again()
    {
        var address = new IPAddress([127, 99, (byte)(Environment.ProcessId >> 8), (byte)(Environment.ProcessId | 1)]);
        using var listener = new TcpListener(address, MachinePort.Port);
        listener.Start();
        using var key = ECDsa.Create();
        using var certificate = new CertificateRequest("CN=b", key, HashAlgorithmName.SHA256).CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UtcNow);
        var asked = MachinePort.FindStateWithRetryAsync(new("b", "b", $"{address}", certificate.ExportCertificatePem(), ""), Cancel);
        var questions = 0;
        for (
            var next = listener.AcceptSocketAsync(Cancel).AsTask();
            await Task.WhenAny(next, asked) == next;
            next = listener.AcceptSocketAsync(Cancel).AsTask()
        )
        {
            questions++;
            (await next).Dispose();
        }

        Assert.Equal((2, null), (questions, await asked));
    }

    private static TimeSpan Ms(int milliseconds) => TimeSpan.FromMilliseconds(milliseconds);
}
