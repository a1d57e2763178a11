using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Deployment.Servers.Trail.Delivering;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail.Delivering;

public sealed class TrailDeliveryTests
{
    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public async Task Part_expires_when_its_retention_has_passed(int secondsLater, bool isExpired)
    {
        await using var machine = new ScriptedMachine();

        // The clock is behind the dates of the files. So it has not jumped ahead since they were written.
        var (clock, answers) = (new TestClock(new DateTimeOffset(2020, 1, 1, 0, 0, 0, TimeSpan.Zero)), new ControlAnswers());
        machine.AddKms(trailDays: 2);
        var passed = new PassedTime(machine.Layout.TimeFile, clock, clock.Boot);
        var written = clock.Now.AddSeconds(secondsLater);
        clock.Advance(TimeSpan.FromDays(2));
        passed.Look();
        new TrailDelivery(machine.Layout, NullLogger.Instance, clock).AddTo(answers);

        Assert.Equal(isExpired, new ControlPlaneClient(machine.Layout, answers).Ask(ControlRequests.IsExpired, written));
    }

    [Fact]
    public async Task Nothing_expires_without_a_record_of_the_time_that_has_passed()
    {
        await using var machine = new ScriptedMachine();
        var (clock, answers) = (new TestClock(), new ControlAnswers());
        machine.AddKms(trailDays: 1, trailGigabytes: 1);
        new TrailDelivery(machine.Layout, NullLogger.Instance, clock).AddTo(answers);
        var control = new ControlPlaneClient(machine.Layout, answers);

        Assert.False(control.Ask(ControlRequests.IsExpired, clock.Now.AddYears(-2)));
        Assert.False(control.Ask(ControlRequests.IsTrailTooLarge, 1L << 30));
        Assert.True(control.Ask(ControlRequests.IsTrailTooLarge, (1L << 30) + 1));
        Assert.Empty(control.Ask(ControlRequests.ListStoredParts));
        Assert.Empty(control.Ask(ControlRequests.ListAuditCopies, TestHsm.Cluster).Copies);
        Assert.True(control.Ask(ControlRequests.EndTrail));
    }

    [Fact]
    public void Machine_has_the_printable_start_of_its_name_in_etcd_or_else_the_host_name()
    {
        using var machine = new MachineFolder();
        var delivery = new TrailDelivery(machine.Layout, NullLogger.Instance, TimeProvider.System);
        Assert.Equal(Environment.MachineName, delivery.Machine);

        machine.Save(machine.Cluster with { Member = new("a b" + new string('c', 70), "127.0.0.1", "store") });

        Assert.Equal("ab" + new string('c', 62), delivery.Machine);
    }

    [Fact]
    public async Task Loops_end_when_they_are_stopped()
    {
        await using var machine = new ScriptedMachine();
        machine.AddKms();
        Directory.CreateDirectory(new TrailFolders(machine.Layout).LocalLog);
        var delivery = new TrailDelivery(machine.Layout, NullLogger.Instance, TimeProvider.System);
        using var stop = new CancellationTokenSource();
        delivery.MarkEnded();

        var running = Task.WhenAll(delivery.Loops.Select(loop => loop.Run(stop.Token)));
        await stop.CancelAsync();
        await running.WaitAsync(Waiting.Limit, TestContext.Current.CancellationToken);

        Assert.True(running.IsCompletedSuccessfully);
    }

    [Fact]
    public async Task Shorter_local_retention_expires_nothing_before_the_approved_one()
    {
        await using var machine = new ScriptedHsms();
        machine.Add();
        var approved = machine.Stored.With(SharedValue.Kind, new SharedValue("kms/trail_days", "5", 1));
        machine.Store(approved.Apply([new RecordWrite("cluster/quorum", [1])]));
        var kms = new KmsFiles(machine.Layout);
        Directory.CreateDirectory(kms.Folder);
        kms.Write(new(1, machine.Cluster.Cluster, "kms-a") { TrailDays = 2 });
        var clock = new TestClock(new DateTimeOffset(2020, 1, 1, 0, 0, 0, TimeSpan.Zero));
        var (passed, answers) = (new PassedTime(machine.Layout.TimeFile, clock, clock.Boot), new ControlAnswers());
        new TrailDelivery(machine.Layout, NullLogger.Instance, clock).AddTo(answers);
        var control = new ControlPlaneClient(machine.Layout, answers);

        foreach (var isExpired in (bool[])[false, true])
        {
            clock.Advance(TimeSpan.FromDays(3));
            passed.Look();
            Assert.Equal(isExpired, control.Ask(ControlRequests.IsExpired, clock.Start));
        }
    }
}
