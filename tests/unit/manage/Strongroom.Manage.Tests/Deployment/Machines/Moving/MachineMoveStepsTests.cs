using System.Net;
using Strongroom.Aws.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Moving;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Deployment.Servers.XksServing;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Manage.Tests.Deployment.Procedures;
using Strongroom.Manage.Tests.Deployment.Processes;
using Strongroom.Wire;
using Strongroom.Xks;

namespace Strongroom.Manage.Tests.Deployment.Machines.Moving;

[Collection(nameof(ScriptedClusters))]
public sealed class MachineMoveStepsTests(TestHsm hsm)
{
    private const string Check = "check the address";
    private const string End = "finish, unseal, await-service";
    private const string Switch = $"leave, move-endpoint, move-hsm, store-address, install-certificate, {End}";

    private readonly IPAddress _address = HsmAddress.Choose(new HashSet<string>());

    [Fact]
    public async Task Services_stay_at_the_old_address_until_the_approval_and_a_repetition_skips_what_is_done()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter voter");
        var (layout, former) = (cluster.Layout, cluster.All[0].Address);
        var served = cluster.Folder.AddHsm(address: former, json: $$"""{"address":"{{former}}"}""");
        var progress = await BeginAsync(cluster.Folder);
        var move = progress.Whole;
        var next = new NextIdentity(cluster.List.Files);
        Assert.Equal($"{_address}", string.Join(' ', move.OptionsToContinue!));
        Assert.Equal("await-admins-first, await-admins, await-service", move.ListWithoutLock());
        Assert.Equal($"Command: {OwnCommand.In(layout, "config haproxy")}", progress.Lines[^1]);

        await move.RunStepAsync("create-certificate");
        Assert.Equal($"{Check}, await-admins-first, check-again, await-admins, check-others, {Switch}", await move.ListPendingAsync());

        HsmSettings.WriteAddress(layout, served.Id, _address);
        Assert.Equal($"{Check}, check-again, move-endpoint-first, move-hsm-first, await-admins, check-others, {Switch}", await move.ListPendingAsync());

        await move.RunStepAsync("leave");
        Assert.Equal("a hands over to 2, b removes 1", string.Join(", ", cluster.Members.Changes));
        Assert.Null(MachineList.Require(layout).Member.Peers);
        Assert.Equal($"{Check}, check-again, move-endpoint-first, move-hsm-first, unseal-first, await-admins, {Switch}", await move.ListPendingAsync());

        var certificate = next.Certificate;
        await move.RunStepAsync("store-address");
        Assert.Equal($"{_address} {cluster.All[1].Address} {cluster.All[2].Address}", string.Join(' ', cluster.List.Read().Select(one => one.Address)));
        Assert.Equal($"{Check}, check-again, install-certificate, {End}", await move.ListPendingAsync());

        // Without the own HSM, only the other machines can tell whether the address is stored.
        File.Delete(Path.Combine(layout.Hsm(HsmId.Parse(cluster.All[0].Hsms[0])), "cluster.sealed"));
        var approval = move.Steps.Single(step => step.Id == "await-admins");
        Assert.False(await approval.IsDone!(TestContext.Current.CancellationToken));
        cluster.Report("c", ScriptedCluster.Serving with { Trusts = [MemberFiles.HashOf(certificate)] });
        Assert.True(await approval.IsDone!(TestContext.Current.CancellationToken));

        await move.RunStepAsync("install-certificate");
        await move.RunStepAsync("finish");
        var list = MachineList.Require(layout);
        Assert.Equal(($"{_address}", $"{_address}"), (list.Member.Address, list.Own!.Address));
        Assert.Equal(certificate, list.Files.ReadCertificate());
        Assert.Equal(certificate + cluster.All[1].Certificate + cluster.All[2].Certificate, list.Files.ReadTrusted());
        Assert.Empty(list.Files.ListData());
        Assert.Equal($"{Check}, unseal, await-service", await move.ListPendingAsync());
    }

    [Fact]
    public async Task Move_goes_on_only_while_all_others_serve_and_vote()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter voter");
        var move = (await BeginAsync(cluster.Folder)).Whole;
        var next = new NextIdentity(cluster.List.Files);
        next.Create(cluster.List.Member, IPAddress.Parse("127.0.0.9"));
        Assert.StartsWith("Another command has chosen another address", await move.ReadRefusalAsync("check-again"));
        await move.RunStepAsync("create-certificate");

        cluster.Report("b", ScriptedCluster.Serving with { Apis = MachineState.Failing, IsOnlySlow = true });
        await move.RunStepAsync("check-again");
        cluster.Report("b", ScriptedCluster.Serving with { Apis = MachineState.Failing });
        Assert.EndsWith("and b does not.", await move.ReadRefusalAsync("check-again"));
        cluster.Report("b", ScriptedCluster.Serving);
        cluster.Members.Change(2, status => status with { Leader = 0 });
        Assert.EndsWith("and c does not.", await move.ReadRefusalAsync("check-others"));

        next.BeginUse();
        await move.RunStepAsync("check-again");
    }

    [Fact]
    public async Task Only_machine_undoes_a_rejected_address_and_moves_its_member_before_the_approval()
    {
        using var machine = new MachineFolder();
        machine.AddMember();
        machine.List.SaveAndTrust([MachineFolder.Named('a')]);
        var moved = machine.AddHsm(json: """{"address":"127.0.0.9","store":"old"}""");
        var other = machine.AddHsm(address: "127.0.0.8", json: """{"address":"127.0.0.8","store":"old"}""");
        var next = new NextIdentity(machine.List.Files);
        next.Create(machine.List.Member, IPAddress.Parse("127.0.0.9"));
        var progress = await BeginAsync(machine);
        Assert.StartsWith($"{Check}, undo, create-certificate, check-again", await progress.Whole.ListPendingAsync());

        await progress.Whole.RunStepAsync("undo");

        Assert.Equal("127.0.0.1 127.0.0.8", $"{HsmSettings.ReadAddress(machine.Layout, moved.Id)} {HsmSettings.ReadAddress(machine.Layout, other.Id)}");
        Assert.Equal(machine.List.StoreLocationWith([]), ClusterStore.ReadStoreLocation(machine.Layout.Hsm(other.Id)));
        Assert.Null(next.Addresses);
        await progress.Whole.RunStepAsync("create-certificate");
        Assert.Equal(
            $"{Check}, await-admins-first, check-again, move-member, move-endpoint, move-hsm, await-admins, store-address, {End}",
            await progress.Whole.ListPendingAsync()
        );
        Assert.StartsWith($"Done: a serves at {_address}\nWarning: Clients and admins", progress.Printed);
        Assert.Contains($"Command: {OwnCommand.In(machine.Layout, "bundle create", "--out", "new.bundle")}", progress.Printed);
        Assert.DoesNotContain("load balancer", progress.Printed);
    }

    [Fact]
    public async Task Quorum_approves_both_addresses_and_the_certificate_and_learns_the_new_address_when_the_old_one_is_gone()
    {
        await using var hsms = new ScriptedHsms();
        hsms.Folder.AddMember();
        hsms.Folder.List.SaveAndTrust([MachineFolder.Named('a')]);
        List<string> opened = [];
        hsms.Add()
            .On<OpenRequestRequest, OpenRequestReply>(asked =>
            {
                opened.Add(asked.Acts);
                var request = new WirePendingRequest(7, "id", 0, asked.Acts, "", "", "", 1, false);
                return new([request]);
            });
        var move = (await BeginAsync(hsms.Folder)).Whole;
        var next = new NextIdentity(hsms.Folder.List.Files);
        await move.RunStepAsync("create-certificate");

        await move.RunStepAsync("await-admins");
        Assert.Empty(opened);

        hsms.Store(hsms.Stored.Apply([new RecordWrite("cluster/quorum", "{}"u8.ToArray())]));
        var before = await Assert.ThrowsAsync<RefusalException>(() => move.RunStepAsync("await-admins-first"));
        Assert.Equal(MachineOperationTexts.Move("a", "127.0.0.1", $"{_address}", MachinePort.PinOf(next.Certificate)), Assert.Single(opened));
        Assert.DoesNotContain("--address", before.Remedy);

        next.BeginUse();
        var after = await Assert.ThrowsAsync<RefusalException>(() => move.RunStepAsync("await-admins"));
        Assert.Contains($"--address {_address}\n", after.Remedy);

        var progress = new ChosenSteps();
        using var stop = new CancellationTokenSource();
        await new MachineMove(hsms.Layout, _address, new RecordedHsmCommands(), progress) { Waits = true }.RunAsync(TestContext.Current.CancellationToken);
        progress.Lines.Clear();
        var waiting = progress.Whole.Steps.Single(step => step.Id == "await-admins").Run(stop.Token);
        await Waiting.UntilAsync(() => waiting.IsCompleted || progress.Lines.Count > 0);
        await stop.CancelAsync();
        await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Assert.StartsWith("Line: The request 7 ", progress.Printed);
    }

    [Fact]
    public async Task Endpoint_moves_only_from_the_old_address_and_keeps_a_certificate_of_another_ca()
    {
        using var machine = new MachineFolder();
        var files = new EndpointFiles(machine.Layout);
        var endpoint = new EndpointSetup(machine.Layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        machine.AddMember();
        machine.List.SaveAndTrust([MachineFolder.Named('a')]);
        var (certificate, progress) = (files.ReadCertificate(), await BeginAsync(machine));
        await progress.Whole.RunStepAsync("create-certificate");
        await File.WriteAllTextAsync(files.InstalledAuthority, files.ReadAuthority(), TestContext.Current.CancellationToken);

        Assert.Equal(("127.0.0.77", true, 0), await MoveAsync("127.0.0.77"));
        Assert.Equal(($"{_address}", true, 1), await MoveAsync("127.0.0.1"));
        File.Delete(files.InstalledAuthority);
        Assert.Equal(($"{_address}", false, 0), await MoveAsync("127.0.0.1"));

        async Task<(string Address, bool KeepsCertificate, int Warnings)> MoveAsync(string present)
        {
            files.Write(endpoint with { Address = present });
            progress.Lines.Clear();
            await progress.Whole.RunStepAsync("move-endpoint");
            return (files.Read()!.Address, files.ReadCertificate() == certificate, progress.Lines.Count);
        }
    }

    [Fact]
    public async Task Xks_proxy_moves_even_without_an_endpoint_at_the_old_address()
    {
        using var machine = new MachineFolder();
        var files = new EndpointFiles(machine.Layout);
        files.CreateFolder();
        files.Write(new(1, "127.0.0.77", 2226, "xx-central-1", PlainHttp: true));
        machine.AddMember();
        machine.List.SaveAndTrust([MachineFolder.Named('a')]);
        var proxy = XksSetup.FileOf(machine.Layout);
        proxy.Change(_ => new XksRecord(XksRecord.CurrentFormat, "c", "127.0.0.1:443", "c", "k", "u", "p"));
        var move = (await BeginAsync(machine)).Whole;

        await move.RunStepAsync("create-certificate");
        await move.RunStepAsync("move-endpoint");

        Assert.Equal($"{_address}:443", proxy.Read()!.Listens);

        await move.RunStepAsync("undo");
        Assert.Equal("127.0.0.1:443", proxy.Read()!.Listens);
    }

    [Fact]
    public async Task Only_member_keeps_its_data_and_its_hsm_forgets_the_old_address()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader");
        await using var supervisor = new ScriptedSupervisor(cluster.Layout.SupervisorSocket);
        var state = cluster.Layout.Hsm(HsmId.Parse(cluster.All[0].Hsms[0]));
        var followed = Path.Combine(state, FollowedAddresses.EtcdFileName);
        await File.WriteAllTextAsync(followed, "", TestContext.Current.CancellationToken);
        var move = (await BeginAsync(cluster.Folder)).Whole;
        await move.RunStepAsync("create-certificate");
        cluster.All[0] = cluster.All[0] with { Address = $"{_address}" };

        await move.RunStepAsync("move-member");

        var list = MachineList.Require(cluster.Layout);
        Assert.Equal($"a moves 1 to https://{_address}:2380", Assert.Single(cluster.Members.Changes));
        Assert.Equal($"a=https://{_address}:2380", list.Member.Peers);
        Assert.True(list.Data.HasDatabase);
        Assert.True(list.Files.IsTrustLoaded);
        Assert.True(new NextIdentity(list.Files).IsInUse);
        Assert.False(File.Exists(followed));
        Assert.Contains(SupervisorVerb.Reload, supervisor.Verbs);
    }

    [Fact]
    public async Task Member_keeps_running_while_etcd_refuses_to_remove_it_for_a_minute()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter voter");
        var (clock, cancel) = (new TestClock(), TestContext.Current.CancellationToken);
        var next = new NextIdentity(cluster.List.Files);
        next.Create(cluster.List.Member, _address);
        var move = new MemberMove(cluster.Layout, next, _address, clock);
        cluster.Members.CutOff.UnionWith(cluster.All.Select(machine => machine.EtcdAddress));

        var leaving = move.LeaveAsync(cancel);
        await Task.WhenAny(leaving, clock.NextWaitAsync());
        clock.Advance(TimeSpan.FromSeconds(59));
        await Task.WhenAny(leaving, clock.NextWaitAsync());
        Assert.False(leaving.IsCompleted);
        clock.Advance(TimeSpan.FromSeconds(2));

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => leaving.WaitAsync(Waiting.Limit, cancel));
        Assert.StartsWith("etcd has not changed its members", refusal.Message);
        Assert.NotNull(MachineList.Require(cluster.Layout).Member.Peers);

        // The member must not run while its data and its identity are replaced.
        await move.SwitchAsync(cancel).WaitAsync(Waiting.Limit, cancel);
        Assert.Null(MachineList.Require(cluster.Layout).Member.Peers);
    }

    private async Task<ChosenSteps> BeginAsync(MachineFolder machine)
    {
        var progress = new ChosenSteps();
        await new MachineMove(machine.Layout, _address, new RecordedHsmCommands(), progress).RunAsync(TestContext.Current.CancellationToken);
        return progress;
    }
}
