using Strongroom.EndToEnd.Tests.CloudHsmCli;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Clusters;

/// <summary>
/// An administrator types one command, and after that only the commands that are printed as the next step. A shell runs every printed command unchanged.
/// </summary>
[Trait("Suite", "stories")]
public sealed class PrintedCommandsTests : IDisposable
{
    private const string RootsPassphrase = "passphrase of the roots";
    private const string Passphrase = "correct horse battery staple";
    private const string OtherPassphrase = "a passphrase for the new machine";
    private static readonly string Script = Path.Combine(Programs.Repository, "strongroom");
    private readonly TestDeployment _deployment = new();
    private readonly Scratch _scratch = new();

    private string Restored => _deployment.Dir + "-restored";

    private Dictionary<string, string> Environment => new() { ["STRONGROOM_DIR"] = _deployment.Dir };

    public void Dispose()
    {
        if (Directory.Exists(Restored))
        {
            Run($"{Script} stop --dir {Restored}").MustSucceed();
            Directory.Delete(Restored, recursive: true);
        }

        _deployment.Dispose();
        _scratch.Dispose();
    }

    [Fact]
    public void Printed_commands_lead_from_the_ceremony_to_a_key_and_restore_it_from_a_backup()
    {
        var create = Only(Run($"{Script} ceremony create --out roots", RootsPassphrase));
        Run(create, "a wrong one").MustFail("can't be opened");
        Run(create, RootsPassphrase, "").MustFail("Nothing was changed");
        Assert.Empty(_deployment.Status().GetProperty("hsms").EnumerateArray());
        Run($"{Script} cluster csr show").MustFail("There is no cluster");

        var (unseal, createAgain) = Two(Run(create, RootsPassphrase, Passphrase).MustFail("sealed"));
        Run(unseal, Passphrase).MustSucceed();
        var born = Run(createAgain, RootsPassphrase).MustSucceed();
        var code = born.Output.Split("shown this once: ")[1].Split('\n')[0];

        OpenSslCommand
            .Run(
                "req",
                "-x509",
                "-newkey",
                "rsa:3072",
                "-noenc",
                "-subj",
                "/CN=Test CA",
                "-days",
                "30",
                "-keyout",
                _scratch["customerCA.key"],
                "-out",
                _scratch["customerCA.crt"]
            )
            .MustSucceed();
        var (sign, initialize) = Two(Run(Only(born)).MustSucceed());
        Run(sign).MustSucceed();
        var (createUser, environment) = Two(Run(Only(Run(initialize)), code, "admin-password").MustSucceed());
        Run(createUser, "admin-password", "user-password").MustSucceed();
        const string AsUser = " && export CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=app:user-password && cloudhsm-cli key ";
        Run(environment + AsUser + "generate-symmetric aes --label kept --key-length-bytes 32").MustSucceed();

        // The new HSM is also sealed with a passphrase, without an option for it, because the backed-up HSM was.
        var restore = Only(Run($"{Script} backup create"));
        var (unsealNew, restoreAgain) = Two(Run(restore, RootsPassphrase, OtherPassphrase).MustFail("sealed"));
        Run(unsealNew, OtherPassphrase).MustSucceed();
        var accept = Only(Run(restoreAgain, RootsPassphrase, Passphrase));
        var environmentOfNew = Only(Run(accept, "admin-password"));
        Assert.Contains("kept", Run(environmentOfNew + AsUser + "list").MustSucceed().Output, StringComparison.Ordinal);

        // docs/reference/backup-format.md describes how to bring back one deleted key from the restored HSM.
        Run(environment + AsUser + "delete --filter attr.label=kept").MustSucceed();
        var rescue = Assert.Single(ManualPage.Examples("reference/backup-format.md", "Copy an extractable key as its owner")).Text;
        rescue = rescue
            .Replace("app:PASSWORD", "app:user-password", StringComparison.Ordinal)
            .Replace("/srv/strongroom", _deployment.Dir, StringComparison.Ordinal)
            .Replace("/srv/rescue", Restored, StringComparison.Ordinal)
            .Replace("label=data", "label=kept", StringComparison.Ordinal)
            .Replace("--label data", "--label kept", StringComparison.Ordinal);
        Run($"{Script} setting set wrap-with-trusted off --dir {Restored}", "admin-password").MustSucceed();
        Run("set -e\n" + rescue).MustSucceed();
        Assert.Contains("kept", Run(environment + AsUser + "list").MustSucceed().Output, StringComparison.Ordinal);

        Run($"{Script} cluster delete --dir {Restored}").MustFail("--yes");
        Assert.Contains("kept", Run(environmentOfNew + AsUser + "list").MustSucceed().Output, StringComparison.Ordinal);
        var deleted = Run($"{Script} cluster delete --dir {Restored} --yes").MustSucceed();
        Assert.Contains("users (2), keys (1)", deleted.Errors, StringComparison.Ordinal);
        Assert.Empty(Directory.GetDirectories(Path.Combine(Restored, "hsms")));
        Assert.Empty(Directory.GetDirectories(Path.Combine(Restored, "clusters")));
        Assert.Empty(RunningProcesses.With("strongroom-hsm", Restored));
        Run($"{Script} cluster csr show --dir {Restored}").MustFail("There is no cluster");

        // One run is enough if the backup's passphrase follows that of the new HSM.
        Assert.Equal(accept, Only(Run(restore, RootsPassphrase, OtherPassphrase, Passphrase)));
    }

    [Fact]
    public void Mistyped_passphrase_on_a_terminal_creates_nothing_and_deletion_needs_confirmation()
    {
        Run($"{Script} ceremony create --no-passphrase --out roots").MustSucceed();
        var create = $"{Script} cluster create --root-of-trust passphrase --ceremony {_scratch["roots"]}";
        using (var mistyped = new PseudoTerminal(create, Environment))
        {
            mistyped.Await("Choose a passphrase for hsm-");
            Answer(mistyped, "New passphrase: ", "one");
            Answer(mistyped, "The same again: ", "two");
            mistyped.Await("Nothing was changed");
            Assert.NotEqual(0, mistyped.AwaitEnd());
            Assert.Contains("the two passphrases differ", mistyped.Text, StringComparison.Ordinal);
            Assert.DoesNotContain("strongroom-hsm create", mistyped.Text, StringComparison.Ordinal);
        }

        using (var typed = new PseudoTerminal(create, Environment))
        {
            Answer(typed, "New passphrase: ", Passphrase);
            Answer(typed, "The same again: ", Passphrase);
            Answer(typed, "Passphrase: ", Passphrase);
            typed.Await("Activation code");
            typed.Await("--out cluster.csr");
            Assert.Equal(0, typed.AwaitEnd());
            Assert.Contains($"{Script} cluster csr show --dir {_deployment.Dir} --cluster cluster-", typed.Text, StringComparison.Ordinal);
        }

        var cluster = _deployment.OnlyHsm().GetProperty("cluster").GetString()!;
        using (var refused = new PseudoTerminal($"{Script} cluster delete", Environment))
        {
            Answer(refused, $"type {cluster}: ", "yes");
            refused.Await("Nothing was deleted");
            Assert.NotEqual(0, refused.AwaitEnd());
        }

        Assert.Equal("uninitialized", _deployment.OnlyHsm().GetProperty("state").GetString());
        using var confirmed = new PseudoTerminal($"{Script} cluster delete", Environment);
        Answer(confirmed, $"type {cluster}: ", cluster);
        Assert.Equal(0, confirmed.AwaitEnd());
        Assert.Empty(_deployment.Status().GetProperty("hsms").EnumerateArray());
    }

    private static void Answer(PseudoTerminal terminal, string question, string answer)
    {
        terminal.Await(question);
        terminal.Type(answer + "\r");
    }

    // Runs a command in the administrator's folder, with the lines on standard input.
    private Finished Run(string command, params string[] lines) =>
        Programs.Run("bash", ["-c", command], Environment, string.Concat(lines.Select(line => line + "\n")), folder: _scratch.Folder);

    private static string Only(Finished finished) => Assert.Single(Printed(finished.MustSucceed()));

    private static (string First, string Second) Two(Finished finished)
    {
        var printed = Printed(finished);
        Assert.Equal(2, printed.Length);
        return (printed[0], printed[1]);
    }

    private static string[] Printed(Finished finished) => PrintedCommands.Of(finished, Script);
}
