using System.Net;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Joining;
using Strongroom.Deployment.Procedures;
using Strongroom.Manage.Tests.Deployment.Procedures;
using Strongroom.Manage.Tests.Deployment.Processes;

namespace Strongroom.Manage.Tests.Deployment.Machines.Joining;

public sealed class MachineJoinTests : IDisposable
{
    private readonly MachineFolder _machine = new();
    private readonly RecordedHsmCommands _commands = new() { Succeeds = false };
    private readonly TestClock _clock = new();

    public void Dispose() => _machine.Dispose();

    [Fact]
    public void Command_that_continues_has_every_choice_but_not_the_token()
    {
        var chosen = JoinOf(new("tpm", "z", "", IPAddress.Parse("127.0.0.5")) { Options = ["--pcrs", "7"] });

        Assert.Equal(
            "127.0.0.2 --zone z --machine new --address 127.0.0.5 --root-of-trust tpm --pcrs 7 --token TOKEN",
            string.Join(' ', chosen.OptionsToContinue!)
        );
        Assert.Equal("127.0.0.2 --zone z --machine new --token TOKEN", string.Join(' ', JoinOf(new(null, "z", "")).OptionsToContinue!));
        Assert.Equal(MachineFolder.ClusterName, chosen.Cluster);

        Assert.Equal("", ListApplied());
        _machine.AddMember();
        Assert.Equal("--machine --address", ListApplied());
        _machine.AddHsm();
        const string Details = "--share-set --tpm --pcrs --external-key --external-key-env --fips-module --fips-config --fips-certificate";
        Assert.Equal($"--machine --address --zone --root-of-trust {Details}", ListApplied());
        Assert.Equal(Details, string.Join(' ', chosen.KeptOptions.Where(option => option.MayBeDropped).Select(option => option.Name)));

        string ListApplied() => string.Join(' ', chosen.KeptOptions.Where(option => option.IsApplied()).Select(option => option.Name));
    }

    [Theory]
    [InlineData(null, "set", false, "shares --share-set OFFERED")]
    [InlineData(null, null, false, "shares")]
    [InlineData(null, "set", true, "shares --share-set own")]
    [InlineData("passphrase", "set", false, "passphrase")]
    [InlineData("file", "set", false, "file")]
    public async Task New_hsm_is_unsealed_like_the_inviting_one_unless_the_operator_chooses(string? root, string? offered, bool hasOwnSet, string options)
    {
        var address = HsmAddress.Choose(new HashSet<string>());
        _machine.AddMember($"{address}");
        Machine[] machines = [MachineFolder.Named('b'), MachineFolder.Named('c') with { Stage = MachineStage.Leaving }];
        new JoinFiles(_machine.Layout, _machine.Cluster.Id).Write(new JoinOffer("shares", offered, machines, null, ""));
        var join = JoinOf(new(root, "z", "") { Options = hasOwnSet ? ["--share-set", "own"] : [] });

        Assert.StartsWith("No HSM was made", await join.ReadRefusalAsync("create-hsm"));

        var line = Assert.Single(_commands.Calls).Line.Replace(Path.Combine(_machine.List.Files.Folder, "share-set.json"), "OFFERED", StringComparison.Ordinal);
        Assert.EndsWith($" --address {address} --store {_machine.List.StoreLocationWith(machines[..1])} --root-of-trust {options} --zone z", line);
    }

    [Fact]
    public async Task Repetition_skips_only_the_steps_whose_results_exist()
    {
        const string Start = "check that the folder has no other cluster, start-hsm";
        const string End = "await-service, copy-repository";
        _machine.Save(_machine.Cluster with { Mode = DeployedCluster.UnknownMode });
        _machine.AddMember();
        var joined = Path.Combine(_machine.Layout.Hsm(_machine.AddHsm().Id), "cluster.sealed");
        var (files, join) = (new JoinFiles(_machine.Layout, _machine.Cluster.Id), JoinOf(new(null, "z", "")));
        var offer = new JoinOffer("file", null, [], null, "");

        files.Write(offer);
        await File.WriteAllTextAsync(joined, "", TestContext.Current.CancellationToken);
        Assert.Equal($"{Start}, admission, join, client-files, {End}", await join.ListPendingAsync());

        files.Write(offer with { Endpoint = new(1, "127.0.0.2", 2226, "xx-west-1", PlainHttp: false) });
        files.Write(new JoinAnswer("") { Admission = new(MachineFolder.ClusterName, "FIPS", default, Applicant.Hsm, "", "", [1]) });
        Assert.Equal($"{Start}, join, client-files, create-servers, {End}", await join.ListPendingAsync());

        File.Delete(joined);
        ReportingKms.WriteRecord(_machine.Layout, MachineFolder.ClusterName);
        Assert.Equal($"{Start}, admission, join, client-files, {End}", await join.ListPendingAsync());
    }

    [Theory]
    [InlineData(true, "--pcrs", true)]
    [InlineData(true, "--fips-module", false)]
    [InlineData(false, "--pcrs", false)]
    public async Task New_hsm_of_a_fips_cluster_gets_the_provider_of_its_machine(bool isFips, string option, bool gets)
    {
        _machine.AddMember($"{HsmAddress.Choose(new HashSet<string>())}");
        new FipsFiles("/fips.so", "/fips.cnf").SaveForMachine(_machine.Layout);
        new JoinFiles(_machine.Layout, _machine.Cluster.Id).Write(new JoinOffer("file", null, [], null, "", isFips));

        await JoinOf(new(null, "z", "") { Options = [option, "7"] }).ReadRefusalAsync("create-hsm");

        var line = Assert.Single(_commands.Calls).Line;
        Assert.Equal(gets, line.Contains("--fips-module /fips.so --fips-config /fips.cnf", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Join_is_refused_when_the_machine_does_not_serve_within_two_minutes()
    {
        _machine.Save(_machine.Cluster);
        using var pidFile = PidFile.TryTake(_machine.Layout, TimeProvider.System);
        await using var supervisor = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);

        // Add the member only when the supervisor is asked. If it existed earlier, the test would need an installed etcd.
        supervisor.Children = () =>
        {
            _machine.AddMember();
            return [];
        };

        var joining = JoinOf(new(null, "z", "")).RunStepAsync("await-service");
        await _clock.NextWaitAsync();
        _clock.Advance(TimeSpan.FromMinutes(2));
        await _clock.NextWaitAsync();
        _clock.Advance(TimeSpan.FromSeconds(1));

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => joining.WaitAsync(Waiting.Limit, TestContext.Current.CancellationToken));
        Assert.Equal("new is admitted, but does not serve yet: the list of machines lacks it.", refusal.Message);
        Assert.StartsWith("strongroom status", refusal.Remedy);
    }

    private Procedure JoinOf(NewHsm wanted)
    {
        var token = new JoinToken(_machine.Cluster.Id, default, [], "secret");
        return new MachineJoin(_machine.Layout, IPAddress.Parse("127.0.0.2"), token, "new", wanted, _commands, _machine, _clock).Procedure;
    }
}
