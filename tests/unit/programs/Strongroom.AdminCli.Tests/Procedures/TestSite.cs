using System.Collections.Concurrent;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Setup.Init;

namespace Strongroom.AdminCli.Tests.Procedures;

/// <summary>The machines, the admins and the safe of one test. <see cref="CompareAsync"/> runs a test on two sites.</summary>
internal sealed class TestSite(bool isInterrupted) : IAsyncDisposable
{
    /// <summary>The name of the trait with which a test lists the procedures that it runs.</summary>
    public const string Procedure = "procedure";

    private readonly TemporaryDirectory _folder = new();
    private readonly ConcurrentQueue<string> _log = [];
    private readonly List<TestMachine> _machines = [];
    private readonly HashSet<string> _commands = [];

    public string Safe => _folder["safe"];

    public TestAdmins Admins => new(Safe);

    /// <summary>The answers for one HSM with a KMS.</summary>
    public InitAnswers Answers =>
        new()
        {
            Ceremony = Safe,
            Ca = Safe,
            AdminKeys = Safe,
            Mode = "NON_FIPS",
            RootOfTrust = RootsOfTrust.InFile,
            Hsms = [InitAnswers.Local],
            Admins = TestAdmins.Names,
            Applications = [],
            Kms = InitAnswers.Local,
            Backups = InitAnswers.None,
        };

    private Func<TestSite, Task> AfterCommand { get; init; } = _ => Task.CompletedTask;

    public string this[string name] => _folder[name];

    /// <summary>Runs a test with undisturbed commands, and on another site with interrupted ones. After each command, both must have the same state.</summary>
    public static async Task CompareAsync(Func<TestSite, Task> test)
    {
        using var comparison = new SiteComparison();
        await using var undisturbed = new TestSite(isInterrupted: false) { AfterCommand = comparison.OfferAsync };
        await using var interrupted = new TestSite(isInterrupted: true) { AfterCommand = comparison.AssertSameAsync };

        await comparison.RunBothAsync(undisturbed.RunTestAsync(test), interrupted.RunTestAsync(test));
    }

    /// <summary>Runs a test on one site, without a comparison.</summary>
    public static async Task RunAloneAsync(bool isInterrupted, Func<TestSite, Task> test)
    {
        await using var site = new TestSite(isInterrupted);
        await site.RunTestAsync(test);
    }

    public async Task<string[]> ReadFactsAsync() =>
        [.. (await Task.WhenAll(_machines.Where(machine => machine.IsRunning).Select(MachineFacts.ReadAsync))).SelectMany(facts => facts)];

    public async Task<TestMachine> StartMachineAsync(string name)
    {
        var machine = new TestMachine(_folder[name], source => new(source, _log));
        _machines.Add(machine);
        await machine.StartAsync();
        return machine;
    }

    /// <summary>Returns a machine on which an undisturbed <c>init</c> has run.</summary>
    public async Task<TestMachine> SetUpAsync(Func<TestMachine, InitAnswers>? answer = null)
    {
        var machine = await StartMachineAsync("a");
        await InitAsync(machine, answer?.Invoke(machine) ?? Answers, Watch(machine));
        return machine;
    }

    public static async Task InitAsync(TestMachine machine, InitAnswers answers, Interruptions progress)
    {
#pragma warning disable CA2000 // RunAsync disposes it.
        var setup = new ProductionSetup(machine.Layout, machine, progress, TimeProvider.System, answers, (_, _, _) => [TestAdmins.Password]);
#pragma warning restore CA2000
        await setup.RunAsync(TestContext.Current.CancellationToken);
    }

    /// <summary>Returns the progress for a command that is not interrupted.</summary>
    public Interruptions Watch(TestMachine machine) => new(machine.Layout, isOn: false, new SiteLog("command", _log).Add);

    /// <summary>Runs a command to its end, and compares the state of all machines.</summary>
    /// <param name="skipped">The name of a step that can't run in a test.</param>
    public async Task<Interruptions> RunAsync(TestMachine machine, Func<Interruptions, Task> command, string? skipped = null)
    {
        var progress = new Interruptions(machine.Layout, isInterrupted, new SiteLog("command", _log).Add) { Skipped = skipped };
        await progress.RunAsync(() => command(progress));
        _commands.Add(progress.Steps[0].Command);
        await AfterCommand(this);
        return progress;
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_machines.Select(machine => machine.DisposeAsync().AsTask()));
        _folder.Dispose();
    }

    // The test must run exactly the procedures that its traits name.
    private async Task RunTestAsync(Func<TestSite, Task> test)
    {
        try
        {
            Admins.CreateKeys();
            await Task.Run(() => test(this)).WaitAsync(3 * Waiting.Limit);
            Assert.Equal(TestContext.Current.Test!.Traits[Procedure].Order(), _commands.Order());
        }
        catch (Exception failed) when (failed is not OperationCanceledException)
        {
            TestContext.Current.TestOutputHelper?.WriteLine($"interrupted: {isInterrupted}\n{string.Join('\n', _log.TakeLast(60))}");
            throw;
        }
    }
}
