using Strongroom.AdminCli.Init;
using Strongroom.AdminCli.Tests.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Stories;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.AdminCli.Tests.Init;

[Collection(typeof(AloneInProcess))]
public sealed class InitCommandTests
{
    [Theory]
    [InlineData("", null, "stored stored.test")]
    [InlineData("", "file", "file file")]
    [InlineData("--store etcd", "file", "file file")]
    [InlineData("--store etcd", null, "stored stored.test")]
    [InlineData("--machine typed --host-name typed.test", "file", "typed typed.test")]
    [InlineData("--store sqlite", "file", " file")]
    public void Options_replace_the_file_and_the_file_replaces_the_stored_answers(string options, string? inFile, string expected)
    {
        using var folder = new IdleFolder();
        new InitAnswers { Machine = "stored", Name = "stored.test" }.Write(InitAnswers.FileOf(folder.Layout));

        var chosen = InitCommand.ChooseStore(IdleFolder.Parse($"init {options}"), new() { Machine = inFile, Name = inFile }, folder.Layout);

        Assert.Equal(expected, $"{chosen.Machine} {chosen.Name}");
        Assert.Null(chosen.Etcd);
    }

    [Theory]
    [InlineData("init", "stored")]
    [InlineData("init --answers given.json", "given")]
    public async Task Stored_answers_are_used_only_when_no_file_is_given(string line, string used)
    {
        using var folder = new IdleFolder();
        var answers = new InitAnswers
        {
            Organisation = "Example",
            Ceremony = "roots",
            Ca = "ca",
        };

        // Neither mode is valid, so the refusal shows which answers were read.
        (answers with { Mode = "stored" }).Write(InitAnswers.FileOf(folder.Layout));
        (answers with { Mode = "given" }).Write(Path.GetFullPath("given.json"));
        var (output, cancel) = (new CommandOutput(), TestContext.Current.CancellationToken);

        await output.CollectAsync(() => CommandRun.RunAsync(RealCommands.Root, line.Split(' '), cancel));

        Assert.Contains($"\"mode\" is NON_FIPS or FIPS, not {used}.", output.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public void Named_etcd_is_kept_for_a_run_without_options()
    {
        using var folder = new IdleFolder();
        File.WriteAllText("pem", "");
        var first = Choose("init --store etcd --etcd-endpoints 127.0.0.1:1 --etcd-ca pem --etcd-cert pem --etcd-key pem", new());
        first.Write(InitAnswers.FileOf(folder.Layout));

        Assert.Null(first.Machine);
        Assert.Equal("127.0.0.1:1", Assert.Single(Choose("init", new()).Etcd!.Endpoints));
        Assert.Null(Choose("init --store sqlite", first).Etcd);
        Assert.Throws<RefusalException>(() => Choose("init", first with { Machine = "a" }));

        InitAnswers Choose(string line, InitAnswers answers) => InitCommand.ChooseStore(IdleFolder.Parse(line), answers, folder.Layout);
    }

    [Fact]
    public async Task Typed_answers_survive_an_interruption_and_nothing_is_set_up_without_a_yes()
    {
        using var folder = new IdleFolder();
        var file = InitAnswers.FileOf(folder.Layout);
        new InitAnswers
        {
            Ceremony = "roots",
            Ca = "ca",
            Mode = "NON_FIPS",
            RootOfTrust = "file",
            Hsms = ["local"],
            Admins = ["admin", "alice", "bob"],
            AdminKeys = "admins",
            Applications = [],
            Backups = "none",
        }.Write(file);

        using (var terminal = new TypingConsole($"{new string('a', 61)}\n Example \n"))
        {
            await Assert.ThrowsAsync<InvalidOperationException>(DeclineAsync);
            Assert.Contains("name your organisation.", terminal.Shown, StringComparison.Ordinal);
            Assert.Contains("Name of your organisation:", terminal.Shown, StringComparison.Ordinal);
            Assert.Contains("A name has at most 60 characters.", terminal.Shown, StringComparison.Ordinal);
        }

        // The questions are for the KMS and the three protections. Enter chooses the default.
        using var continued = new TypingConsole("\nmaybe\nyes\nno\n\n");
        var output = await DeclineAsync();

        var stored = InitAnswers.Read(file);
        Assert.Equal("Example local", $"{stored.Organisation} {stored.Kms}");
        Assert.Equal("True False True", $"{stored.WrapWithTrusted} {stored.ApproveRights} {stored.NamedApprovals}");
        Assert.Equal(1, output.ExitCode);
        Assert.Contains($"Your answers are in {file}.", output.Results, StringComparison.Ordinal);
        Assert.Contains($"init --dir {folder.Layout.Root}", output.Results, StringComparison.Ordinal);
        Assert.Contains("Set up the cluster? [y/N] Nothing was set up.", output.Errors, StringComparison.Ordinal);

        static async Task<CommandOutput> DeclineAsync()
        {
            StoryProcess.SetTerminal("no\n");
            var printed = new CommandOutput();
            await printed.CollectAsync(() => CommandRun.RunAsync(RealCommands.Root, ["init"], TestContext.Current.CancellationToken));
            return printed;
        }
    }

    [Fact]
    public void Only_commands_that_set_a_machine_up_end_with_the_service()
    {
        var ending = RealCommands.Visible.Where(command => ServiceHandOver.AppliesTo(command.Value)).Select(command => command.Key);

        Assert.Equal("init join restore", string.Join(' ', ending.Order(StringComparer.Ordinal)));
    }

    [Theory]
    [InlineData("init", "yes\n", true)]
    [InlineData("init --yes", "no\n", false)]
    public async Task Set_up_begins_after_a_typed_yes_or_the_option(string line, string typed, bool asks)
    {
        using var folder = new IdleFolder();
        new InitAnswers
        {
            Ceremony = "roots",
            Ca = "ca",
            Mode = "NON_FIPS",
            FipsConfig = "/cnf", // Without a module, the first step of the set-up refuses it.
            RootOfTrust = "file",
            Hsms = ["local"],
            Admins = ["admin", "alice", "bob"],
            AdminKeys = "admins",
            Applications = [],
            Kms = "none",
            Backups = "none",
        }.Write(InitAnswers.FileOf(folder.Layout));
        using var terminal = new TypingConsole("Example\n\n\n");
        StoryProcess.SetTerminal(typed);
        var (output, cancel) = (new CommandOutput(), TestContext.Current.CancellationToken);

        await output.CollectAsync(() => CommandRun.RunAsync(RealCommands.Root, line.Split(' '), cancel));

        Assert.Contains("need each other", output.Errors, StringComparison.Ordinal);
        Assert.Equal(asks, output.Errors.Contains("Set up the cluster?", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Answers_that_are_edited_before_the_yes_are_read_and_checked()
    {
        using var folder = new IdleFolder();
        var file = InitAnswers.FileOf(folder.Layout);
        new InitAnswers
        {
            Ceremony = "roots",
            Ca = "ca",
            Mode = "NON_FIPS",
            FipsConfig = "/cnf", // This stops the set-up if the edit is ignored.
            RootOfTrust = "file",
            Hsms = ["local"],
            Admins = ["admin", "alice", "bob"],
            AdminKeys = "admins",
            Applications = [],
            Kms = "none",
            Backups = "none",
        }.Write(file);
        using var terminal = new TypingConsole("Example\n\n\n");
        using var person = new EditingPerson(() => (InitAnswers.Read(file) with { Mode = "edited" }).Write(file));
        StoryProcess.SetTerminal("");
        Console.SetIn(person);
        var output = new CommandOutput();
        var cancel = TestContext.Current.CancellationToken;

        await output.CollectAsync(() => CommandRun.RunAsync(RealCommands.Root, ["init"], cancel));

        Assert.Contains("\"mode\" is NON_FIPS or FIPS, not edited.", output.Errors, StringComparison.Ordinal);
    }

    private sealed class EditingPerson(Action edit) : TextReader
    {
        public override string ReadLine()
        {
            edit();
            return "yes";
        }
    }
}
