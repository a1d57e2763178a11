using System.CommandLine.Parsing;
using System.Net;
using System.Runtime.InteropServices;
using Strongroom.AdminCli.Supervision;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Migrations;
using Strongroom.Deployment.Processes;
using Strongroom.Migration.Seeds;
using Strongroom.ServiceHost.Development;

namespace Strongroom.AdminCli.Development;

/// <summary><c>strongroom dev</c> runs a KMS and an HSM for tests in the foreground.</summary>
internal static class DevCommand
{
    private const int InterruptedExitCode = 130;

    private static readonly Option<string?> Port = TextOption(
        "--port",
        "PORT",
        "the port for all clients; 0 for any free one (default: 4566, or with a command any free one if that is taken)"
    );
    private static readonly Option<string?> Address = TextOption(
        "--address",
        "IP",
        "the address to listen on; everybody who reaches it is the admin (default: 127.0.0.1)"
    );
    private static readonly Option<string?> SeedFile = TextOption(
        "--seed",
        "FILE",
        "keys and users to create at each start and reset; also a seed file of local-kms"
    );
    private static readonly Option<string?> Directory = TextOption(
        "--dir",
        "DIR",
        "keep the data in this folder, which must be empty at first (default: a temporary folder)"
    );
    private static readonly Option<string?> Account = TextOption("--account", "NUMBER", $"the AWS account (default: {DevelopmentRecord.Default.Account})");
    private static readonly Option<string?> Region = TextOption(
        "--region",
        "REGION",
        $"the region of the cluster and of seeds; the others work too (default: {DevelopmentRecord.Default.Region})"
    );
    private static readonly Option<string?> Pin = TextOption(
        "--pin",
        "[USER:]PASSWORD",
        $"the crypto user of the HSM; its admin has the same password (default: {DevelopmentRecord.Default.Pin})"
    );

    private static readonly Option<string?> Label = TextOption("--token-label", "TEXT", "the label of the PKCS#11 token (default: hsm1)");
    private static readonly Option<string?> Endpoints = TextOption(
        "--endpoints",
        "all|own|kms",
        "the AWS services that the variables send here; own means KMS, STS, IAM and CloudHSM. Your other mocks keep the rest (default: all)"
    );

    private static readonly Option<bool> Reset = new("--reset") { Description = "first delete the keys and users that --dir has kept" };

    private static readonly Argument<string[]> CommandWords = new("command")
    {
        Description = "after --: run this with the variables for AWS clients and PKCS#11, then end with its exit code",
    };

    public static Command Create() =>
        CommandLineOptions.Command(
            "dev",
            "Run a KMS and an HSM for tests, until Ctrl-C. Its port serves HTTP and HTTPS, and every unknown access key is the admin. Each option with a value has a variable, such as STRONGROOM_DEV_PORT.",
            "strongroom dev -- pytest",
            RunAsync,
            Port,
            Address,
            SeedFile,
            Directory,
            Reset,
            Account,
            Region,
            Pin,
            Label,
            Endpoints,
            CommandWords
        );

    private static Option<string?> TextOption(string name, string helpName, string description) => new(name) { Description = description, HelpName = helpName };

    // Returns the first value that is set: the option, the variable STRONGROOM_DEV_<OPTION>, or a fallback variable.
    // The fallbacks are local-kms's variables, or our own earlier names.
    private static string? GetOptionOrVariable(this ParseResult parsed, Option<string?> option, params string[] fallbacks)
    {
        var given = parsed.GetValue(option);
        if (given is "")
        {
            throw new RefusalException($"{option.Name} is empty.");
        }

        var ownVariable = "STRONGROOM_DEV_" + option.Name[2..].Replace('-', '_').ToUpperInvariant();
        return given ?? fallbacks.Prepend(ownVariable).Select(ReadVariable).FirstOrDefault(value => value is not null);
    }

    private static string? ReadVariable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;

    // KMS_DATA_PATH may contain the database of local-kms, so Strongroom uses a subfolder of it.
    private static string? FindFolderInKmsDataPath() => ReadVariable("KMS_DATA_PATH") is { } data ? Path.Combine(data, "strongroom") : null;

    internal static DevelopmentFolder OpenFolder(ParseResult parsed) =>
        DevelopmentFolder.Open(parsed.GetOptionOrVariable(Directory) ?? FindFolderInKmsDataPath(), parsed.GetValue(Reset), defaults =>
            defaults with
            {
                Account = parsed.GetOptionOrVariable(Account) ?? ReadVariable("KMS_ACCOUNT_ID")?.PadLeft(defaults.Account.Length, '0') ?? defaults.Account,
                Region = parsed.GetOptionOrVariable(Region, "KMS_REGION") ?? defaults.Region,
                Pin = ChoosePin(parsed, defaults),
                Label = parsed.GetOptionOrVariable(Label, "STRONGROOM_DEV_LABEL") ?? defaults.Label,
                SetsOnlyKmsEndpoint = parsed.GetOptionOrVariable(Endpoints) == "kms",
                SetsOnlyOwnEndpoints = parsed.GetOptionOrVariable(Endpoints) switch
                {
                    null or "all" => false,
                    "own" or "kms" => true,
                    var other => throw new RefusalException($"--endpoints must be kms, all or own, not '{other}'."),
                },
            }
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var commandWords = parsed.GetValue(CommandWords) ?? [];
        var fromDashes = parsed.Tokens.SkipWhile(token => token.Type != TokenType.DoubleDash).ToArray();
        var endsWithDashes = fromDashes.Length == 1;
        var hasWordsBeforeDashes = commandWords.Length > fromDashes.Skip(1).Count();
        if (endsWithDashes || hasWordsBeforeDashes)
        {
            throw new RefusalException(
                commandWords is [var unknown, ..] ? $"unknown option or word {unknown}" : "no command follows --",
                "Put a command after --, as in: strongroom dev -- pytest"
            );
        }

        var address = Clusters.AddressOption.Parse(parsed.GetOptionOrVariable(Address) ?? "127.0.0.1");

        // local-kms reads PORT, but so do many other programs. Use it only with another variable of local-kms.
        string[] localKmsVariables = ["KMS_ACCOUNT_ID", "KMS_REGION", "KMS_SEED_PATH", "KMS_DATA_PATH"];
        var replacesLocalKms = commandWords is [] && localKmsVariables.Any(name => ReadVariable(name) is not null);
        var ports = ChoosePorts(parsed.GetOptionOrVariable(Port, replacesLocalKms ? ["PORT"] : []), runsCommand: commandWords.Length > 0);
        DevelopmentServer.AllowUnlockedMemory();
        var seed = parsed.GetOptionOrVariable(SeedFile, "KMS_SEED_PATH") is { } file ? await Seed.ReadAsync(file, cancel) : null;
        foreach (var note in seed?.Notes ?? [])
        {
            await Console.Error.WriteLineAsync(note, cancel);
        }

        ShellSignals.RestoreBrokenPipeForChildren();
        var (code, wasInterrupted) = await ServeAsync(parsed, commandWords, address, ports, seed);
        if (wasInterrupted && code == InterruptedExitCode)
        {
            ShellSignals.EndByInterrupt();
        }

        return code;
    }

    // Runs the servers until a signal arrives, or until the user's command has ended.
    private static async Task<(int Code, bool WasInterrupted)> ServeAsync(ParseResult parsed, string[] commandWords, IPAddress address, int[] ports, Seed? seed)
    {
        var wasInterrupted = false;

        using CancellationTokenSource stopCommand = new();
        using CancellationTokenSource stopServers = new();
        Task<int>? command = null; // The user's command. OnReady starts it.
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnSignal);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, OnSignal);
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, OnSignal);
        using var folder = OpenFolder(parsed);
        await DirectoryMigrations.RunAsync(folder.Layout, CancellationToken.None);
        if (seed is not null && DeploymentFile.Read(folder.Layout).Hsms is not [])
        {
            await Console.Error.WriteLineAsync($"{Seed.KeepsExisting} To apply the whole seed, add --reset.");
        }

        try
        {
            await new DevelopmentServer(folder, seed).RunAsync(address, ports, OnReady, stopServers.Token);
        }
        catch (Exception) when (stopServers.IsCancellationRequested)
        {
            // A signal can interrupt any step of the start.
        }
        finally
        {
            await stopCommand.CancelAsync();
            await (command ?? Task.CompletedTask);
        }

        var codeWithoutCommand = commandWords.Length > 0 ? InterruptedExitCode : 0;
        var code = command is null ? codeWithoutCommand : await command;
        return (code, wasInterrupted);

        void OnReady(IPEndPoint endpoint)
        {
            var settings = DevelopmentRecord.Read(folder.Layout);
            var exposure = IPAddress.IsLoopback(address) ? "" : ", open to the network";
            var output = commandWords.Length > 0 ? Console.Error : Console.Out;
            output.WriteLine(
                $"Ready. Strongroom serves http://{endpoint} in DEVELOPMENT MODE{exposure} (account {settings.Account}, {settings.Region}). Variables: {folder.Layout.EnvironmentFile}"
            );
            if (commandWords.Length > 0)
            {
                command = UserCommand.RunAsync(folder.Layout, commandWords, stopCommand.Token);
                _ = command.ContinueWith(_ => stopServers.Cancel(), TaskScheduler.Default);
            }
        }

        // If a command runs, stop only the command: the servers stop when it ends, so it can still clean up.
        // In the foreground, the terminal has already sent Ctrl-C to the command.
        void OnSignal(PosixSignalContext context)
        {
            context.Cancel = true;
            wasInterrupted |= context.Signal == PosixSignal.SIGINT;
            if (command is null)
            {
                stopServers.Cancel();
            }
            else if (context.Signal != PosixSignal.SIGINT || !TerminalSession.IsInForeground)
            {
                stopCommand.Cancel();
            }
        }
    }

    private static string ChoosePin(ParseResult parsed, DevelopmentRecord defaults)
    {
        var given = parsed.GetOptionOrVariable(Pin) ?? defaults.Pin;
        var pin = given.Contains(':', StringComparison.Ordinal) ? given : $"{Files.DevelopmentCluster.User}:{given}";
        var isNew = pin != defaults.Pin;
        if (isNew && NewSecret.FaultOf((defaults with { Pin = pin }).Password()) is { } fault)
        {
            throw new RefusalException($"The password in --pin {fault}.", "Correct it, or choose another one.");
        }

        return pin;
    }

    // Returns the ports to try, in order. `dev -- COMMAND` falls back to any free port (0) if the default is taken.
    internal static int[] ChoosePorts(string? portText, bool runsCommand)
    {
        if (portText is null)
        {
            return runsCommand ? [DevelopmentServer.DefaultPort, 0] : [DevelopmentServer.DefaultPort];
        }

        if (!ushort.TryParse(portText, out var port))
        {
            throw new RefusalException($"The port '{portText}' is not a number from 0 to 65535.");
        }

        return [port];
    }
}
