using System.Net;
using System.Reflection;
using Strongroom.AdminCli.Quickstart;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Backups.TestRestore;
using Strongroom.Deployment.Clusters.KeyRotation;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines.Joining;
using Strongroom.Deployment.Machines.MovingToEtcd;
using Strongroom.Deployment.Machines.Recovering;
using Strongroom.Deployment.Machines.Removing;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Jobs;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Deployment.Setup;
using Strongroom.Deployment.Setup.Init;
using Strongroom.Deployment.Setup.Pods;

namespace Strongroom.AdminCli.Tests.Procedures;

/// <summary>
/// Runs the list of each procedure through the real runner and journal, with a failure before and after the effect of each step. A model in memory replaces
/// the steps' work. The other classes in this folder run the real steps.
/// </summary>
public sealed class AllProceduresTests : IDisposable
{
    private const string Cluster = "cluster-abcdefghijk";
    private const string OfCustomer =
        "create the first HSM!, certify the HSM, create the cluster!, get a certificate!, set the first admin!, create the users!, enrol the KMS!";

    // Written by hand: the beginnings of the steps whose order keeps keys safe. A step with "!" fails or does harm if it is repeated.
    // Released journals contain the names of these commands. So a name stays here, even if its command gets another spelling.
    private static readonly Dictionary<string, string> Orders = new()
    {
        ["init"] =
            $"check the answers, create the identity CAs!, try the backup repository, {OfCustomer.Replace("create the users", "turn the declined protections off, create the users", StringComparison.Ordinal)}, register the admins, write the files, turn the chosen protections",
        ["quickstart"] = $"check the store, {OfCustomer}, write the files, sign with a key",
        ["dev"] = $"{OfCustomer}, let HSMs join",
        ["cluster create"] = "create the first HSM!, certify the HSM, check that the HSM is blank, create the cluster",
        ["join"] =
            "check that the folder, check the token!, create this machine's identity!, create the HSM!, get admitted!, give the cluster's keys, create the endpoint!, wait until",
        ["machine delete"] =
            "get the admins' approvals, check the majority again, mark, remove their HSMs, withdraw their KMS, remove their members, wait until etcd, replace the KMS's keys, make a backup, take them off",
        ["machine recover"] =
            "check that the other!, check that no backup!, check the admins' passwords, stop the HSM!, copy the records!, let the admins accept, withdraw the lost, delete the old etcd, start and unseal, make a backup, confirm that",
        ["store move"] = "check the store!, make a backup!, stop the HSMs!, copy the records!, start and unseal, delete the SQLite",
        ["restore"] =
            "check that the backup, create the HSM!, check that the HSM, load the backup!, forget the secrets, install the KMS, put the repository, let the admins accept",
        ["backup verify"] = "create the temporary folder, fetch, load the backup, let the admins accept, open every key, use a key, keep the HSM's audit log",
        ["cluster key rotate"] = "begin a new epoch, wait until all records",
        ["kms rotate"] = "check that this server, enrol a new identity, wait until all records",
        ["pod ceremony prepare"] = "create the CAs, create the admins' keys, create the shares!, create the key of the backup!",
        ["pod ceremony create"] = "wait for etcd, set up, add the Service's names, create the applications' keys, make a backup, write the files",
        ["pod ceremony admit"] = "compare, get the admins' approvals, remove the lost HSMs, note the lost KMS servers, admit",
        ["pod ceremony enter"] = "start and unseal, give the cluster's keys, wait for a certificate, let the pod serve",
        ["pod ceremony finish"] = "compare, wait until all HSMs, get the admins' approvals, withdraw, make a backup, forget",
    };

    private readonly TemporaryDirectory _directory = new();
    private readonly Layout _layout;

    public AllProceduresTests()
    {
        _layout = new(_directory.Path);
        DeploymentFile.Change(_layout, record => record with { Clusters = [new(Cluster, "NON_FIPS", default) { Member = new("a", "192.0.2.1", "store") }] });
    }

    public static TheoryData<string> Commands => [.. Orders.Keys];

    [Theory]
    [MemberData(nameof(Commands))]
    public async Task Procedure_finishes_after_a_failure_at_any_step(string command)
    {
        var procedure = ListAll().Single(one => one.Command == command);
        foreach (var (failing, hasEffect) in procedure.Steps.SelectMany(step => new[] { (step, false), (step, true) }))
        {
            List<string> effects = [];
            await Assert.ThrowsAsync<IOException>(() => RunAsync(procedure, effects, failing, hasEffect));

            var hasChanged = procedure.Steps.TakeWhile(step => step != failing).Any(step => step.Kind is StepKind.Prepare or StepKind.Change);
            var entry = new Journal(_layout).Read().SingleOrDefault(one => one.IsInterrupted);
            Assert.Equal(hasChanged && procedure.OptionsToContinue is not null ? failing.Name : null, entry?.Step);

            await RunAsync(procedure, effects, failing: null, hasEffect);

            Assert.Equal(procedure.Steps.Select(step => step.Name), effects.Distinct());
            AssertOrder(Orders[command], effects);
            Assert.False(File.Exists(_directory["journal.json"]));
        }
    }

    [Theory]
    [InlineData(true, null, "first")]
    [InlineData(true, "second", "first")]
    [InlineData(false, "second", "second")]
    [InlineData(false, null, "first")]
    public async Task Repetition_loses_no_kept_option_at_any_step(bool isApplied, string? value, string expected)
    {
        var journal = new Journal(_layout);
        var cases =
            from listed in ListAll()
            from kept in listed.KeptOptions
            from change in listed.Steps
            where change.Kind is StepKind.Prepare or StepKind.Change
            select (listed, kept, change);
        foreach (var (procedure, option, step) in cases)
        {
            journal.Change(procedure.Command, Cluster, _ => new(procedure.Command, Cluster, [option.Name, "first"], step.Name) { Process = "killed" });
            var repeated = procedure with
            {
                Cluster = Cluster,
                Steps = [step],
                OptionsToContinue = value is null ? [] : [option.Name, value],
                KeptOptions = [option with { IsApplied = () => isApplied }],
            };

            var error = await Assert.ThrowsAnyAsync<Exception>(() => RunAsync(repeated, [], step, hasEffect: false));

            Assert.Equal(!isApplied && value is null, error.Message.Contains(option.Name, StringComparison.Ordinal));
            Assert.Equal($"{option.Name} {expected}", string.Join(' ', journal.Find(procedure.Command, Cluster)!.Options));
        }
    }

    [Theory]
    [InlineData("--root-of-trust", true)]
    [InlineData("--zone", true)]
    [InlineData("--tpm", false)]
    public void Only_a_detail_can_be_left_out_after_an_error(string name, bool isRefused)
    {
        var repeated = new RepeatedOptions(ListAll().Single(one => one.Command == "restore"), new("restore", Cluster, [name, "first"], ""));

        Assert.Equal(isRefused, Record.Exception(() => repeated.RequireComplete(_layout, ProgressReport.Ignored)) is not null);
    }

    [Fact]
    public async Task Recovery_keeps_its_options_when_its_first_change_fails()
    {
        var recovery = ListAll().Single(one => one.Command == "machine recover") with { HasBegun = () => true };

        await Assert.ThrowsAsync<IOException>(() => RunAsync(recovery, [], recovery.Steps.First(step => step.Kind == StepKind.Change), hasEffect: true));

        Assert.Equal("--off b", string.Join(' ', Assert.Single(new Journal(_layout).Read()).Options));
    }

    [Fact]
    public void Each_step_that_the_journal_records_has_its_own_id()
    {
        foreach (var procedure in ListAll().Where(one => one.OptionsToContinue is not null))
        {
            var recorded = procedure.Steps.SkipWhile(step => step.Kind is StepKind.Check or StepKind.Ensure).ToArray();

            Assert.All(recorded, step => Assert.True(step.Id is not null, step.Name));
            Assert.Distinct(recorded.Select(step => step.Id));
        }
    }

    [Fact]
    public void Only_the_listed_procedures_lack_a_quick_test_of_their_real_steps()
    {
        string[] onlyInModel =
        [
            "quickstart", // It runs the PKCS#11 library and other programs.
            "pod ceremony create", // It needs a fixed address.
            "pod ceremony admit",
            "pod ceremony enter", // Its supervisor must be process 1.
            "pod ceremony finish",
        ];
        string[] all = [.. Orders.Keys, "machine set-address", "machine restart", .. JobKind.All.Select(kind => kind.Command)];

        var reallyRun =
            from method in typeof(AllProceduresTests).Assembly.GetTypes().SelectMany(type => type.GetMethods())
            where !method.IsDefined(typeof(SystemTestAttribute))
            from trait in method.GetCustomAttributes<TraitAttribute>()
            where trait.Name == TestSite.Procedure
            select trait.Value;

        Assert.Equal(onlyInModel, all.Except(reallyRun));
    }

    [Fact]
    public void Every_procedure_has_a_row()
    {
        var classes = typeof(Procedure)
            .Assembly.GetTypes()
            .Where(type => type.GetProperty(nameof(Procedure), BindingFlags.Instance | BindingFlags.NonPublic) is not null);

        Assert.Equal(Orders.Keys, ListAll().Select(procedure => procedure.Command));
        Assert.Empty(classes.Except(ListAll().SelectMany(procedure => procedure.Steps).Select(step => step.Run.Target?.GetType())));
    }

    public void Dispose() => _directory.Dispose();

    private static void AssertOrder(string order, List<string> effects)
    {
        var previous = -1;
        foreach (var expected in order.Split(", "))
        {
            var first = effects.FindIndex(name => name.StartsWith(expected.TrimEnd('!'), StringComparison.Ordinal));
            Assert.True(first > previous, $"'{expected}' is missing or too early");
            Assert.False(expected.EndsWith('!') && effects.LastIndexOf(effects[first]) != first, $"'{expected}' was repeated");
            previous = first;
        }
    }

    private Task RunAsync(Procedure procedure, List<string> effects, ProcedureStep? failing, bool hasEffect)
    {
        var model = procedure with { Steps = Array.ConvertAll(procedure.Steps, ModelOf), Pauses = () => false };
        return new ProcedureRunner(_layout, ProgressReport.Ignored, TimeProvider.System).RunAsync(model, TestContext.Current.CancellationToken);

        ProcedureStep ModelOf(ProcedureStep step) =>
            step with
            {
                Run = _ => WorkAsync(step),
                IsDone = step.IsDone is null ? null : _ => Task.FromResult(effects.Contains(step.Name)),
                Result = null,
            };

        Task WorkAsync(ProcedureStep step)
        {
            if (step != failing || hasEffect)
            {
                effects.Add(step.Name);
            }

            return step == failing ? Task.FromException(new IOException()) : Task.CompletedTask;
        }
    }

    private Procedure[] ListAll()
    {
        var (commands, progress, time) = (new UnattendedHsmCommands(), ProgressReport.Ignored, TimeProvider.System);
        var (cluster, hsm) = (DeploymentFile.Read(_layout).Clusters[0], new NewHsm(null, "a", ""));
#pragma warning disable CA2000 // No step runs, so they own nothing.
        SetupChoices[] setups =
        [
            new ProductionSetup(_layout, commands, progress, time, new(), null!),
            new QuickstartSetup(_layout, "", 1, null, false),
            new DevelopmentSetup(_layout, null!, time),
            new UnclaimedCluster(cluster, hsm),
        ];
#pragma warning restore CA2000
        return
        [
            .. setups.Select(choices => new ClusterSetup(_layout, choices, null!, progress, time).Procedure),
            new MachineJoin(_layout, IPAddress.Loopback, new(cluster.Id, default, [], ""), "b", hsm, commands, progress, time).Procedure,
            new MachineRemoval(_layout, ["b"], progress, time).Procedure,
            new MachineRecovery(_layout, ["b"], commands, null!, progress, time).Procedure,
            new StoreMove(_layout, null, "a", commands, progress, time).Procedure,
            new ClusterRestore(_layout, new("", new(Cluster, "", "", ""), hsm, RestoreOptions.ForTrial(null)), commands, progress, time).Procedure,
            new BackupTest(_layout, cluster, "", null, commands, progress, time).Procedure,
            new ClusterKeyRotation(_layout, Cluster, null!, null!, progress, time).Procedure,
            new KmsRotation(_layout, null!, null!, progress, time).Procedure,
            new CeremonyPreparation(null!).Procedure,
            new PodFounding(null!).Procedure,
            new PodAdmission(null!).Procedure,
            new PodJoining(null!).Procedure,
            new CeremonyEnd(null!).Procedure,
        ];
    }
}
