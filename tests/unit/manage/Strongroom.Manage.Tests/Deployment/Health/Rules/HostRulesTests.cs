using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

public sealed class HostRulesTests
{
    [Fact]
    public void Disks_are_named_with_their_cause()
    {
        var full = Found.With(Found.Hsm with { Report = new() { FullDisks = ["store", "log"] } });

        Found.AssertAre(HostRules.CheckDisks(full, new()), "disk-full [/d] h: the disk of its store is full. h: the disk of its log is full");
        Found.AssertAre(
            HostRules.CheckDisks(full, new() { IsDiskFull = true, WriteFault = "denied" }),
            "disk-full [/d] this machine's disk is full, so /d can't get new files",
            "folder-read-only [/d] this user can't change /d: denied"
        );
        Found.AssertAre(HostRules.CheckDisks(Found.With(), new() { FreeBytes = 3 << 20 }), "disk-nearly-full [/d] only 3 MiB are free on the disk of /d");
        Found.AssertPassed(HostRules.CheckDisks(Found.With(), new() { FreeBytes = 1 << 30 }), "1024 MiB are free on the disk of /d");
    }

    [Theory]
    [InlineData(true, "run:\nstrongroom machine set-address --dir /d ADDRESS")]
    [InlineData(false, "`strongroom hsm set-address`.")]
    public void Lost_address_is_changed_for_the_machine_only_when_it_has_a_member(bool isMember, string step)
    {
        var finding = FindOne(
            new(Found.With(Found.Hsm), default)
            {
                Host = new() { LostAddress = "192.0.2.7", IsMember = isMember },
            }
        );

        Assert.Equal(("192.0.2.7", "this machine's address has changed: it no longer has 192.0.2.7"), (finding.Subject, finding.Text));
        Assert.EndsWith(step, finding.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void Missing_process_is_named_with_the_command_that_starts_it()
    {
        var running = Found.With(Found.Hsm);
        var stopped = Found.With(Found.Hsm with { State = HsmRunState.Down }) with { SupervisorPid = 0 };

        Found.AssertAre(Find(Found.With()), "no-hsm [/d] There is no HSM yet > strongroom quickstart --dir /d");
        Found.AssertAre(Find(stopped), "not-running [/d] Strongroom is not running on this machine > strongroom up --dir /d");
        Assert.Equal("strongroom up --dir /d", FindOne(new(running with { SupervisorPid = 0 }, default)).Remedy);
        Assert.EndsWith(":\nkill -KILL 5\nstrongroom up --dir /d", FindOne(new(running with { Processes = null }, default)).Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void Several_machines_need_a_service_even_with_a_root_of_trust_in_a_file()
    {
        var status = Found.With(Found.Hsm with { RootOfTrust = "file" }) with { Machines = Healthy.Status.Machines };

        Found.AssertAre(
            HostRules.Find(new(status, default) { MissingStart = new("strongroom@b", true) }),
            "no-start-at-boot [/d] no service starts /d after a reboot > As root, run:\nsystemctl enable --now strongroom@b"
        );
    }

    [Fact]
    public void One_hsm_with_a_stronger_root_of_trust_needs_a_service()
    {
        var status = Found.With(Found.Hsm with { RootOfTrust = "file" }, Found.Hsm);

        Assert.Equal(FindingKind.NoStartAtBoot, FindOne(new(status, default) { MissingStart = new(null, true) }).Kind);
    }

    [Fact]
    public void Development_mode_is_named_with_its_danger()
    {
        var status = Found.With(Found.Hsm with { Cluster = "cluster-devonlyaaaaaaaaa" });

        Assert.Contains("every unknown access key is the admin", FindOne(new(status, default)).Text);
    }

    private static IEnumerable<Finding> Find(DeploymentStatus status) => HostRules.Find(new(status, default));

    private static Finding FindOne(HealthFacts facts) => Assert.Single(HostRules.Find(facts), finding => finding.Kind != FindingKind.Passed);
}
