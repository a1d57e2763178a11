using System.Runtime.InteropServices;
using Strongroom.AdminCli.Iam;
using Strongroom.AdminCli.Supervision;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Processes.UserSeparation;
using Strongroom.WebConsole;
using Strongroom.WebConsole.Logins;

namespace Strongroom.AdminCli.Servers;

/// <summary>The group <c>console</c> prints login addresses, and turns the web console on and off.</summary>
internal static class ConsoleCommand
{
    private static readonly Option<string> User = NewOption.WithDefault("--user", "the IAM user who logs in", "USER", EndpointFiles.Administrator);
    private static readonly Option<string?> Listen = new("--listen")
    {
        Description = $"IP address and port; at first a loopback address with port {ConsoleSettings.DefaultPort}",
        HelpName = "ADDRESS:PORT",
    };
    private static readonly Option<string?> PublicUrl = new("--public-url")
    {
        Description = "the address that people open, for example that of a reverse proxy",
        HelpName = "URL",
    };
    private static readonly Option<string[]> Proxy = new("--proxy")
    {
        Description = "IP address of a reverse proxy that sends X-Forwarded-For; can be repeated",
        HelpName = "ADDRESS",
    };
    private static readonly Option<string?> Certificate = new("--certificate") { Description = "the console's TLS certificate (PEM)", HelpName = "FILE" };
    private static readonly Option<string?> Key = new("--certificate-key") { Description = "the certificate's private key (PEM)", HelpName = "FILE" };
    private static readonly Option<int?> Idle = new("--idle-minutes")
    {
        Description = $"sessions end after this time without activity; at first {ConsoleSettings.DefaultIdleMinutes}",
        HelpName = "N",
    };

    public static Command Create()
    {
        var login = DeploymentCommand.Create(
            "login",
            "Print an address that logs you in to the web console once.",
            "strongroom console login --user admin",
            LogInAsync,
            IamCommand.Account,
            User,
            CommandLineOptions.Json
        );
        var run = DeploymentCommand.Create("run", "Run the console. The supervisor starts this.", "strongroom console run --dir .strongroom", RunAsync);
        run.Hidden = true;
        return ExampleHelp.Group(
            "console",
            "Log in to the web console, and turn it on and off.",
            login,
            run,
            DeploymentCommand.Create(
                "enable",
                "Turn the web console on, or change its settings. Options that you leave out stay as they are. An empty value removes a setting.",
                "strongroom console enable --public-url https://tools.example.com/hsm/ --proxy 127.0.0.1",
                EnableAsync,
                [Listen, PublicUrl, Proxy, Certificate, Key, Idle]
            ),
            DeploymentCommand.Create(
                "disable",
                "Turn the web console off and delete its settings. Passwords are kept.",
                "strongroom console disable",
                (parsed, cancel) => CreateSetup(parsed).DisableAsync(cancel)
            ),
            ProviderCommand.Create()
        );
    }

    public static ConsoleSetup CreateSetup(ParseResult parsed) => new(parsed.Layout(), Screen.Progress, TimeProvider.System);

    private static async Task LogInAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var setup = CreateSetup(parsed);
        var settings = setup.Read();
        var user = IamCommand.FindUser(parsed, parsed.GetValue(User)!);
        await setup.RequireServingAsync(settings, cancel);
        var address = new LoginAddresses(layout, TimeProvider.System).Create(settings, user.Id);
        Screen.Note($"Open this address within {LoginAddresses.ValidMinutes} minutes. It logs you in once, as {user.Name}.");
        Results.Print(parsed, "url", address.AbsoluteUri);
    }

    private static async Task EnableAsync(ParseResult parsed, CancellationToken cancel)
    {
        await CreateSetup(parsed).EnableAsync(old => ApplyOptions(parsed, old), cancel);
        Screen.Line("To log in, run:");
        Screen.Command(OwnCommand.In(parsed.Layout(), "console login"));
    }

    /// <summary>Applies the options of <c>console enable</c>.</summary>
    internal static ConsoleSettings ApplyOptions(ParseResult parsed, ConsoleSettings old)
    {
        return old with
        {
            Listen = parsed.GetValue(Listen) ?? old.Listen,
            IdleMinutes = parsed.GetValue(Idle) ?? old.IdleMinutes,
            Proxies = parsed.GetValue(Proxy) is [_, ..] proxies ? [.. proxies.Where(proxy => proxy.Length > 0)] : old.Proxies,
            PublicUrl = NewValue(PublicUrl, old.PublicUrl, url => url),
            Certificate = NewValue(Certificate, old.Certificate, Path.GetFullPath),
            Key = NewValue(Key, old.Key, Path.GetFullPath),
        };

        string? NewValue(Option<string?> option, string? oldValue, Func<string, string> convert) =>
            parsed.GetValue(option) switch
            {
                null => oldValue,
                "" => null, // removes the setting
                var value => convert(value),
            };
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        using var stop = new CancellationTokenSource();
        using var terminate = TerminalSession.CancelOn(PosixSignal.SIGTERM, stop);
        using var ignoreHangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, context => context.Cancel = true);
        using var loggers = ProcessLog.Create();
        var layout = parsed.Layout();
        ServiceHost.ServersFips.Follow(layout, restart: stop.Cancel, stop.Token);
        if (ServeCommand.FindServersUser(layout) is null)
        {
            await new ConsoleServer(layout, loggers, TimeProvider.System).RunAsync(stop.Token);
        }
        else
        {
            await LaunchedProgram.RunAsync(layout, isConsole: true, ServiceHost.ServersFips.Passed, Console.OpenStandardOutput(), stop.Token);
        }

        return stop.IsCancellationRequested ? 0 : 1; // Ending without a request to stop is a failure.
    }
}
