using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

public sealed class HsmRulesTests
{
    private static HsmStatus Other => Healthy.Hsm with { Hsm = "hsm-bbbbbbbbbbb" };

    [Fact]
    public void Sealed_HSM_is_isolated_only_when_another_one_serves_the_KMS()
    {
        var waiting = Healthy.Hsm with { State = HsmRunState.Sealed };
        var full = Other with { Report = new() { Module = new() { Audit = new(0, 100, false, true) } } };
        HsmStatus[] others = [Other, Other with { Cluster = "cluster-bbbbbbbbbbb" }, Other with { State = HsmRunState.Sealed }, full];

        Assert.Equal([true, false, false, false], others.Select(other => Find(waiting, other)[0].IsIsolated));
        Assert.False(Find(Healthy.Hsm)[0].IsIsolated);
        Assert.Equal($"{waiting.Hsm} waits to be unsealed.", Find(waiting)[0].Summary);
    }

    [Fact]
    public void New_HSM_stops_calls_only_when_no_other_one_serves()
    {
        var blank = Healthy.Hsm with { State = HsmRunState.Initialized };

        var alone = Find(blank)[0];

        Assert.Equal((FindingKind.HsmNotSetUp.Stops, Calls.None), (alone.Stops, Find(blank, Other)[0].Stops));
        Assert.Equal(blank.Cluster, alone.NewCluster);
        Assert.Equal(alone.Remedy, alone.Origin);
        Assert.Equal(blank.Cluster, Find(blank with { State = HsmRunState.Starting })[0].NewCluster);
        Assert.Null(Find(blank with { State = HsmRunState.Sealed })[0].NewCluster);
    }

    [Fact]
    public void Unfinished_work_names_the_addresses_and_the_receivers()
    {
        var hsm = Healthy.Hsm with
        {
            NextAddress = "192.0.2.9",
            Report = new() { RejectingReceivers = ["strict"], FailingReceivers = ["b", "a"] },
        };

        Assert.Equal(
            [
                $": {hsm.Hsm} serves at 192.0.2.1",
                $"{hsm.Hsm}: {hsm.Hsm} serves at 192.0.2.1, but its hsm.json names 192.0.2.9",
                $"strict: the receiver strict has rejected records of the audit log of {hsm.Hsm}",
                $"a: {hsm.Hsm} can't send its audit log to the receiver a, and keeps trying",
                $"b: {hsm.Hsm} can't send its audit log to the receiver b, and keeps trying",
            ],
            Find(hsm).Select(finding => $"{finding.Subject}: {finding.Text}")
        );
    }

    [Fact]
    public void Hsm_that_does_not_serve_is_named_with_its_state_and_its_command()
    {
        var hsm = Found.Hsm;
        var status = Found.With(
            hsm with
            {
                State = HsmRunState.Sealed,
            },
            hsm with
            {
                State = HsmRunState.Failed,
                Cause = "broken",
            },
            hsm with
            {
                State = HsmRunState.Down,
                IsSilent = true,
            },
            hsm with
            {
                State = HsmRunState.Down,
                IsSupervised = false,
            },
            hsm with
            {
                Cause = "it lacks its store",
            },
            hsm with
            {
                Cause = "it is slow",
                Sequence = 4,
            }
        );

        Found.AssertAre(
            HsmRules.Find(new(status, default)),
            "hsm-sealed [h] h is sealed > strongroom unseal --dir /d",
            "hsm-failed [h] h is failed: broken > strongroom logs --dir /d --hsm h",
            "hsm-silent [h] h runs, but has not answered > Wait if it has just started, or if the machine is overloaded. Otherwise, run:\n"
                + "strongroom hsm restart --dir /d --cluster c h",
            "hsm-down [h] h is down > strongroom up --dir /d",
            "hsm-without-store [h] h is active, but it lacks its store. It is 3 commits behind",
            "hsm-without-store [h] h is active, but it is slow"
        );
    }

    [Fact]
    public void Failed_probe_names_the_address_and_the_log()
    {
        var facts = new HealthFacts(Found.With(Found.Hsm), default) { Probes = new Dictionary<string, HsmProbe?> { ["h"] = new("c", "refused") } };

        var finding = Assert.Single(HsmRules.Find(facts));

        Assert.Equal("h is active, but a client could not use a key at 192.0.2.1: refused", finding.Text);
        Assert.EndsWith("port 2223, and the HSM's log:\nstrongroom logs --dir /d --hsm h", finding.Remedy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "refused", "active", null, true)]
    [InlineData("", "refused", "active", "backups-not-stored", true)]
    [InlineData("", "refused", "active", "disk-full", false)]
    [InlineData("", "refused", "sealed", null, false)]
    [InlineData("refused", "refused", "active", null, false)]
    [InlineData("", "", "active", null, false)]
    public void Machine_is_blamed_for_a_probe_only_when_nothing_else_explains_it(string own, string failure, string state, string? fault, bool isBlamed)
    {
        var other = Healthy.Machine("b");
        string[] faults = fault is null ? [] : [fault];
        other = other with { State = other.State! with { Hsm = state, Faults = faults } };
        var status = Found.With() with
        {
            Machines = MachinesStatus.Of([Healthy.Machine("a"), other], 0, null),
            Elsewhere = [new("hsm-b", CloudHsmState.Active, "", "", "") { Probe = new("c", failure) }],
        };

        var found = HsmRules.Find(new(status, default) { Probes = new Dictionary<string, HsmProbe?> { ["h"] = new("c", own) } });

        Assert.Equal(
            isBlamed ? "b hsm-b the machine b: a client could not use a key at its port 2223: refused" : "",
            string.Concat(found.Select(finding => $"{finding.Machine} {finding.Subject} {finding.Text}"))
        );
    }

    [Fact]
    public void Hsm_of_another_machine_is_named_with_the_command_for_that_machine()
    {
        var other = new HsmDescription("x", CloudHsmState.Active, "", "192.0.2.9", "zone");
        var status = Found.With() with { Elsewhere = [other, other with { Probe = new("c", "refused") }, other with { Cause = "away", IsSealed = true }] };

        var findings = HsmRules.Find(new(status, default)).ToArray();

        const string Folder = "--dir \"${STRONGROOM_DIR:-/d}\"";
        Found.AssertPassed(findings, "x serves on another machine at 192.0.2.9");
        Found.AssertAre(
            findings,
            $"other-hsm-failing [x] x, on another machine (192.0.2.9), does not serve: refused > There, run: strongroom status {Folder}",
            $"other-hsm-sealed [x] x, on another machine (192.0.2.9), does not serve: it is sealed > There, run: strongroom unseal {Folder}"
        );
    }

    [Fact]
    public void Unfinished_work_of_each_hsm_has_the_command_for_that_hsm()
    {
        var second = Found.Hsm with
        {
            Hsm = "k",
            Report = new() { RejectingReceivers = ["b", "a"], FailingReceivers = ["c"] },
        };

        var findings = HsmRules.Find(new(Found.With(Found.Hsm with { NextAddress = "192.0.2.9" }, second), default));

        const string Logs = "strongroom logs --dir /d --hsm k";
        Assert.Equal(
            $"h: strongroom hsm restart --dir /d --cluster c h; a: {Logs}; b: {Logs}; c: {Logs}",
            string.Join("; ", findings.Where(one => one.Kind != FindingKind.Passed).Select(one => $"{one.Subject}: {one.Remedy!.Split('\n')[^1]}"))
        );
    }

    [Theory]
    [InlineData(HsmRunState.Blank)]
    [InlineData(HsmRunState.Uninitialized)]
    public void Hsm_before_its_activation_is_not_set_up(HsmRunState state)
    {
        var finding = Find(Healthy.Hsm with { State = state })[0];

        Assert.Equal((FindingKind.HsmNotSetUp, $"{Healthy.Hsm.Hsm} does not serve."), (finding.Kind, finding.Summary));
    }

    [Fact]
    public void Only_the_newest_hsm_says_who_keeps_the_old_cluster_keys()
    {
        var behind = Found.Hsm with { Report = new() { Module = new() { Rotation = new(0, 1, 0, 0, ["outdated"]) } } };
        var newest = Found.Hsm with
        {
            Sequence = 2,
            Report = new() { Module = new() { Rotation = new(0, 1, 0, 0, ["x"]) } },
        };

        Found.AssertAre(
            HsmRules.Find(new(Found.With(behind, newest), default)),
            "old-cluster-keys-kept [c] c: the old cluster keys are kept until these HSMs serve or are removed: x"
        );
    }

    [Fact]
    public void Sealed_hsm_stops_calls_beside_a_serving_one_and_belongs_to_no_procedure()
    {
        var finding = Find(Healthy.Hsm with { State = HsmRunState.Sealed }, Other)[0];

        Assert.Equal(FindingKind.HsmSealed.Stops, finding.Stops);
        Assert.Null(finding.Origin);
        Assert.Null(Find(Healthy.Hsm with { State = HsmRunState.Unaccepted })[0].NewCluster);
    }

    [Fact]
    public void Full_log_missing_probe_and_missing_keys_name_their_hsm()
    {
        var full = Found.Hsm with { Report = new() { Module = new() { Audit = new(0, 100, false, true) } } };
        var lacking = Found.Hsm with { Report = new() { Module = new() { LacksKmsKeys = true } } };
        var probes = new Dictionary<string, HsmProbe?> { ["k"] = null };

        var findings = HsmRules.Find(new(Found.With(full, lacking with { Hsm = "k" }), default) { Probes = probes });

        string[] expected =
        [
            "[h] h uses no key, because its audit log is full or can't be written",
            "[k] k says that it serves at 192.0.2.1, but this machine could not try a key there",
            "[k] k lacks the KMS's domain keys, so it can't replace the other HSMs",
        ];
        Assert.Equal(expected, findings.Select(finding => $"[{finding.Subject}] {finding.Text}").ToArray());
    }

    [Fact]
    public void One_working_probe_is_enough_to_blame_a_machine_that_was_probed()
    {
        var unprobed = new HsmDescription("hsm-b", CloudHsmState.Active, "", "", "");
        var status = Found.With() with { Machines = Healthy.Status.Machines, Elsewhere = [unprobed, unprobed with { Hsm = "hsm-c", Cause = "refused" }] };
        var probes = new Dictionary<string, HsmProbe?> { ["h"] = new("c", ""), ["k"] = null };

        var finding = Assert.Single(HsmRules.Find(new(status, default) { Probes = probes }));

        Assert.EndsWith("On c, run: strongroom status", finding.Remedy, StringComparison.Ordinal);
    }

    private static Finding[] Find(params HsmStatus[] hsms) =>
        [.. HsmRules.Find(new HealthFacts(Healthy.Status with { Hsms = [.. hsms] }, DateTimeOffset.UnixEpoch))];
}
