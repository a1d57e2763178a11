using Strongroom.Deployment;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Joining;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Machines.Joining;

[Collection(nameof(ScriptedClusters))]
public sealed class MachineAdmissionTests(TestHsm hsm)
{
    private readonly TestClock _clock = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Machine_is_listed_after_its_approval_and_admitted_only_when_all_trust_it_and_it_has_the_store()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter");
        await using var own = new ApprovingMachine(cluster);
        using var root = new TestAuthority("root");
        using var foreign = new TestAuthority("foreign");
        own.Control.On<GetCertificatesRequest, GetCertificatesReply>(_ => new("", "", root.Pem, root.Pem, "", ""));
        own.Control.On<AdmitRemoteHsmRequest, AdmitRemoteHsmReply>(_ => new(new byte[1]));
        var admission = new MachineAdmission(own.Layout, own.List, _clock);
        var request = Applicant.RequestTo(TestHsm.Cluster, JoinToken.Create(own.Folder.Cluster.Id, own.List.Files, _clock.Now.AddHours(1)).Text);

        own.Request = own.Request with { Missing = 2 };
        Assert.True((await ContinueAsync()).NeedsAdmins);
        Assert.StartsWith($"add the machine new at {Applicant.Address} in zone z, with the root of trust file ", Assert.Single(own.Opened));
        Assert.Equal(QuorumService.Cluster, Assert.Single(own.Services));

        // An open request outlasts the token.
        _clock.Advance(TimeSpan.FromHours(2));
        own.Request = own.Request with { Missing = 0, Used = true, Answer = string.Concat(Enumerable.Repeat(foreign.Pem, 4)) };
        await AssertRefusedAsync("new was removed from the cluster", ContinueAsync);
        own.Request = own.Request with { Used = false };
        await AssertRefusedAsync("the identity CAs of another cluster", ContinueAsync);
        own.Request = own.Request with { Answer = string.Concat(Enumerable.Repeat(root.Pem, 4)) };

        own.List.Change(cluster.All[1], machine => machine with { Stage = MachineStage.Leaving });
        Assert.StartsWith("b is being removed, ", (await ContinueAsync()).WaitsFor);
        own.List.Change(cluster.All[1], machine => machine with { Stage = MachineStage.Member });
        cluster.Report("b", ScriptedCluster.Serving with { IsDiskFull = true });
        await AssertRefusedAsync("The disk of b is full", ContinueAsync);
        foreach (var state in new[] { ScriptedCluster.Serving with { Hsm = "sealed" }, ScriptedCluster.Serving with { IsBusy = true } })
        {
            cluster.Report("b", state);
            Assert.StartsWith("b does not work", (await ContinueAsync()).WaitsFor);
        }

        cluster.Report("b", ScriptedCluster.Serving);
        cluster.Members.Change(1, status => status with { Applied = 1 });
        Assert.StartsWith("b does not work", (await ContinueAsync()).WaitsFor);
        Assert.Equal("a Member, b Member", ListStages());

        cluster.Members.Change(1, status => status with { Applied = 5000, Bytes = 120 << 20 });
        Assert.Equal("a restarts its member of etcd", (await ContinueAsync()).WaitsFor);
        Assert.Equal("a Member, b Member, new Joining", ListStages());
        Assert.False(own.List.Read()[2].IsSecond);
        var trusting = cluster.Trust(own.List.Read());
        await admission.UndoAsync(request, Cancel);
        Assert.Equal("a Member, b Member", ListStages());

        var copying = await ContinueAsync();
        Assert.Equal((3, TimeSpan.FromMinutes(1)), (copying.Machines!.Length, copying.CopyTime));
        Assert.Null(copying.Admission);

        cluster.Members.Listed.Add(new(9, "new", request.Machine.PeerUrl, IsLearner: true));
        cluster.Members.Answers[request.Machine.EtcdAddress] = new(9, 1, true, 5000, 0, 0);
        cluster.Report("b", trusting with { IsBusy = true });
        Assert.Equal("b restarts its member of etcd", (await ContinueAsync()).WaitsFor);
        cluster.Report("b", trusting);
        Assert.Equal(Applicant.Hsm, (await ContinueAsync()).Admission?.Hsm);
        await admission.UndoAsync(request, Cancel);
        Assert.Equal("a Member, b Member, new Member", ListStages());

        // A machine that has lost the answer gets it again, whatever the others do.
        cluster.Report("b", trusting with { IsBusy = true });
        own.Request = own.Request with { Used = true };
        Assert.Equal(Applicant.Hsm, (await ContinueAsync()).Admission?.Hsm);

        Task<JoinAnswer> ContinueAsync() => admission.ContinueAsync(request, Cancel);

        string ListStages() => string.Join(", ", own.List.Read().Select(machine => $"{machine.Name} {machine.Stage}"));
    }

    [Theory]
    [InlineData(null, false, "", false)]
    [InlineData(null, false, "c", false)]
    [InlineData(null, false, "cb", true)]
    [InlineData(null, true, "", true)]
    [InlineData(MachineStage.Joining, true, "b", false)]
    [InlineData(MachineStage.Member, true, "b", false)]
    [InlineData(MachineStage.Leaving, false, "", true)]
    public void Removed_machine_cannot_return_with_its_earlier_approval(MachineStage? stage, bool isUsed, string former, bool expected)
    {
        var wanted = MachineFolder.Named('b');
        var known = stage is null ? null : wanted with { Stage = stage.Value };

        Assert.Equal(expected, MachineAdmission.WasRemoved(wanted, known, isUsed, () => [.. former.Select(MachineFolder.Named)]));
    }

    [Fact]
    public void Record_of_a_new_machine_has_only_checked_parts()
    {
        using var folder = new MachineFolder();
        folder.AddMember();
        folder.AddHsm();
        var admission = new MachineAdmission(folder.Layout, folder.List, _clock);
        var request = Applicant.RequestTo(folder.Cluster.Cluster, "");
        var given = request.Machine with { Hsms = ["hsm-bbbbbbbbbbb"], IsSecond = true, KmsServer = "kms-1" };

        var made = admission.BuildCheckedRecord(request with { Machine = given, KmsKey = [1] });

        Assert.Equal(("new", "z", Applicant.Address, given.Certificate, "store"), (made.Name, made.Zone, made.Address, made.Certificate, made.Store));
        Assert.Equal((MachineStage.Joining, false, Applicant.Hsm), (made.Stage, made.IsSecond, Assert.Single(made.Hsms)));
        Assert.Equal("kms-1", made.KmsServer);
        Machine[] wrong =
        [
            request.Machine with
            {
                Certificate = given.Certificate + folder.List.Files.ReadCertificate(),
            },
            request.Machine with
            {
                Address = "127.200.9",
            },
            request.Machine with
            {
                Name = "New",
            },
            request.Machine with
            {
                Zone = "zone 1",
            },
        ];
        Assert.All(wrong, machine => Assert.Throws<RefusalException>(() => admission.BuildCheckedRecord(request with { Machine = machine })));

        using var authority = new TestAuthority("new");
        var asAuthority = request with { Machine = given with { Certificate = authority.Pem.TrimEnd() + "\n" } };
        Assert.Throws<RefusalException>(() => admission.BuildCheckedRecord(asAuthority with { KmsKey = [1] }));
        Assert.Throws<RefusalException>(() => admission.BuildCheckedRecord(Applicant.RequestTo("cluster-zzzzzzzzzzz", "")));
    }

    [Fact]
    public async Task Join_without_a_request_needs_a_free_name_and_a_valid_token()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter");
        var admission = new MachineAdmission(cluster.Layout, cluster.List, _clock);
        var token = JoinToken.Create(cluster.Folder.Cluster.Id, cluster.List.Files, _clock.Now.AddHours(1));
        var request = Applicant.RequestTo(TestHsm.Cluster, token.Text);
        var mistyped = request with { Token = token.Text[..^1] + (token.Text[^1] == 'A' ? "B" : "A") };
        var named = request with { Machine = request.Machine with { Name = "b" } };

        await AssertRefusedAsync("The token is mistyped", () => admission.ContinueAsync(mistyped, Cancel));
        await AssertRefusedAsync("The token is mistyped", () => admission.UndoAsync(mistyped, Cancel));
        await AssertRefusedAsync("already has the machine b", () => admission.ContinueAsync(named, Cancel));
        await AssertRefusedAsync("was rejected, or has expired", () => admission.ContinueAsync(request with { IsOpen = true }, Cancel));
        _clock.Advance(TimeSpan.FromHours(1));
        await AssertRefusedAsync("The token has expired", () => admission.ContinueAsync(request, Cancel));

        // Its own record does not take the name away, and only a request lets it undo that record.
        cluster.List.Change(all => all.Append(admission.BuildCheckedRecord(request)));
        await AssertRefusedAsync("The token has expired", () => admission.ContinueAsync(request, Cancel));
        await AssertRefusedAsync("no such request", () => admission.UndoAsync(request, Cancel));
        Assert.Equal("a b new", string.Join(' ', cluster.List.Read().Select(machine => machine.Name)));
    }

    [Fact]
    public async Task Second_machine_is_marked_and_the_next_one_waits_for_it()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader");
        await using var own = new ApprovingMachine(cluster);
        using var root = new TestAuthority("root");
        own.Control.On<GetCertificatesRequest, GetCertificatesReply>(_ => new("", "", root.Pem, root.Pem, "", ""));
        own.Request = own.Request with { Answer = string.Concat(Enumerable.Repeat(root.Pem, 4)) };
        var admission = new MachineAdmission(own.Layout, own.List, _clock);
        var request = Applicant.RequestTo(TestHsm.Cluster, JoinToken.Create(own.Folder.Cluster.Id, own.List.Files, _clock.Now.AddHours(1)).Text);

        // The certificates are read after the list, so this machine enters the list in between.
        var rival = MachineFolder.Named('x') with { Stage = MachineStage.Joining };
        own.Control.On<GetCertificatesRequest, GetCertificatesReply>(_ =>
        {
            own.Store(rival);
            return new("", "", root.Pem, root.Pem, "", "");
        });
        Assert.Equal("another machine came first", (await admission.ContinueAsync(request, Cancel)).WaitsFor);
        own.Control.On<GetCertificatesRequest, GetCertificatesReply>(_ => new("", "", root.Pem, root.Pem, "", ""));
        own.List.Delete(rival);

        await admission.ContinueAsync(request, Cancel);
        Assert.True(own.List.Read()[1].IsSecond);

        own.List.Change(request.Machine, _ => MachineFolder.Named('x') with { Stage = MachineStage.Joining });
        await admission.UndoAsync(request, Cancel);
        Assert.Equal("x is joining, and machines change one at a time", (await admission.ContinueAsync(request, Cancel)).WaitsFor);

        // A machine of an earlier etcd of this cluster can't return.
        own.Store(request.Machine with { Store = "earlier" });
        await AssertRefusedAsync("new was removed from the cluster", () => admission.ContinueAsync(request, Cancel));
    }

    private static async Task AssertRefusedAsync(string cause, Func<Task> action) =>
        Assert.Contains(cause, (await Assert.ThrowsAsync<RefusalException>(action)).Message);
}
