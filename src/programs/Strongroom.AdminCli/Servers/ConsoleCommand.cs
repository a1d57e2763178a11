using System.Runtime.InteropServices;
using Strongroom.AdminCli.Iam;
using Strongroom.AdminCli.Supervision;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Processes.UserSeparation;
using Strongroom.WebConsole;
using Strongroom.WebConsole.Logins;

namespace Strongroom.AdminCli.Servers;

/// <summary><c>strongroom console</c> prints a login address, and its subcommands turn the web console on and off.</summary>
internal static class ConsoleCommand
{
    private static readonly Option<string> User = new("--user")
    {
        Description = "the IAM user who logs in",
        HelpName = "USER",
        DefaultValueFactory = _ => EndpointFiles.Administrator,
    };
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
        var directory = CommandLineOptions.Directory;
        var console = CommandLineOptions.Command(
            "console",
            "Print an address that logs you in to the web console once.",
            "strongroom console --user admin",
            LogInAsync,
            directory,
            IamCommand.Account,
            User,
            CommandLineOptions.Json
        );
        var run = CommandLineOptions.Command(
            "run",
            "Run the console. The supervisor starts this.",
            "strongroom console run --dir .strongroom",
            RunAsync,
            directory
        );
        run.Hidden = true;
        console.Add(run);
        console.Add(
            CommandLineOptions.Command(
                "enable",
                "Turn the web console on, or change its settings. Options that you leave out stay as they are. An empty value removes a setting.",
                "strongroom console enable --public-url https://tools.example.com/hsm/ --proxy 127.0.0.1",
                EnableAsync,
                directory,
                Listen,
                PublicUrl,
                Proxy,
                Certificate,
                Key,
                Idle
            )
        );
        console.Add(
            CommandLineOptions.Command(
                "disable",
                "Turn the web console off and delete its settings. Passwords are kept.",
                "strongroom console disable",
                DisableAsync,
                directory
            )
        );
        console.Add(ProviderCommand.Create());
        return console;
    }

    public static ConsoleSetup Setup(ParseResult parsed) => new(parsed.Layout(), Screen.Progress, TimeProvider.System);

    private static async Task<int> LogInAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var setup = Setup(parsed);
        var settings = setup.Read();
        var identities = IamCommand.Open(parsed);
        var record = identities.Read().Record;
        var user = record.Find(record.Account(parsed.GetValue(IamCommand.Account)), parsed.GetValue(User)!);
        await setup.RequireServingAsync(settings, cancel);
        var address = new LoginAddresses(layout, TimeProvider.System).Create(settings, user.Id);
        Screen.Note($"Open this address within {LoginAddresses.ValidMinutes} minutes. It logs you in once, as {user.Name}.");
        Results.Print(parsed, "url", address.AbsoluteUri);
        return 0;
    }

    private static async Task<int> EnableAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        await Setup(parsed).EnableAsync(Change, cancel);
        Screen.Line("To log in, run:");
        Screen.Command(OwnCommand.In(layout, "console"));
        return 0;

        ConsoleSettings Change(ConsoleSettings old) =>
            old with
            {
                Listen = parsed.GetValue(Listen) ?? old.Listen,
                IdleMinutes = parsed.GetValue(Idle) ?? old.IdleMinutes,
                Proxies = parsed.GetValue(Proxy) is [_, ..] proxies ? [.. proxies.Where(proxy => proxy.Length > 0)] : old.Proxies,
                PublicUrl = Changed(PublicUrl, old.PublicUrl, url => url),
                Certificate = Changed(Certificate, old.Certificate, Path.GetFullPath),
                Key = Changed(Key, old.Key, Path.GetFullPath),
            };

        string? Changed(Option<string?> option, string? before, Func<string, string> read) =>
            parsed.GetValue(option) switch
            {
                null => before,
                "" => null,
                var value => read(value),
            };
    }

    private static async Task<int> DisableAsync(ParseResult parsed, CancellationToken cancel)
    {
        await Setup(parsed).DisableAsync(cancel);
        return 0;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        using var stop = new CancellationTokenSource();
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, context =>
        {
            context.Cancel = true;
            stop.Cancel();
        });
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, context => context.Cancel = true);
        using var factory = ProcessLog.Create();
        var layout = parsed.Layout();
        ServiceHost.ServersFips.Follow(layout, stop.Cancel, stop.Token);
        await (
            Supervision.ServeCommand.FindServersUser(layout) is null
                ? new ConsoleServer(layout, factory, TimeProvider.System).RunAsync(stop.Token)
                : LaunchedProgram.RunAsync(layout, isConsole: true, ServiceHost.ServersFips.Passed, Console.OpenStandardOutput(), stop.Token)
        );
        return stop.IsCancellationRequested ? 0 : 1;
    }
}
