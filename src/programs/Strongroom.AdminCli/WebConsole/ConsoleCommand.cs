using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.AdminCli.Endpoint;
using Strongroom.AdminCli.Iam;
using Strongroom.AdminCli.Supervision;
using Strongroom.AdminCli.Terminal;
using Strongroom.Aws.Identities;
using Strongroom.Deployment;
using Strongroom.Deployment.Endpoint;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Supervision;
using Strongroom.Files;
using Strongroom.WebConsole;
using Strongroom.WebConsole.Logins;

namespace Strongroom.AdminCli.WebConsole;

/// <summary><c>strongroom console</c> prints a login address, and its subcommands turn the web console on and off.</summary>
internal static class ConsoleCommand
{
    private static readonly TimeSpan StartsWithin = TimeSpan.FromSeconds(60),
        Interval = TimeSpan.FromMilliseconds(50);

    private static readonly Option<string> User = new("--user")
    {
        Description = "the IAM user who logs in",
        HelpName = "USER",
        DefaultValueFactory = _ => EndpointSetup.Administrator,
    };
    private static readonly Option<string?> Listen = new("--listen")
    {
        Description = $"IP address and port; at first a loopback address with port {ConsoleSettings.UsualPort}",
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
        Description = $"sessions end after this time without activity; at first {ConsoleSettings.UsualIdleMinutes}",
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

    /// <exception cref="RefusalException">The console is off.</exception>
    public static ConsoleSettings Settings(Layout layout) =>
        new ConsoleFiles(layout).Read() ?? throw new RefusalException($"The console of {layout.Root} is off.", OwnCommand.In(layout, "console enable"));

    /// <summary>Stores settings, and waits until the console uses them.</summary>
    public static async Task ApplyAsync(Layout layout, ConsoleSettings settings, CancellationToken cancel)
    {
        new ConsoleFiles(layout).Write(settings);
        await OwnService.RequireAsync(layout, cancel);
        await new SupervisorControl(layout).RenewAsync(cancel);
        await new SupervisorControl(layout).StartAsync(cancel);
        await WaitAsync(layout, settings, cancel);
        Screen.Done($"the console is at {settings.PublicAddress}");
    }

    private static async Task WaitAsync(Layout layout, ConsoleSettings settings, CancellationToken cancel)
    {
        var files = new ConsoleFiles(layout);
        for (var poll = new PollTimer(StartsWithin); !poll.IsOver; await poll.PauseAsync(cancel))
        {
            if (
                files.WasServed(settings)
                && await AcceptsAsync(new UnixDomainSocketEndPoint(files.Socket), cancel)
                && await AcceptsAsync(IPEndPoint.Parse(settings.Listen), cancel)
            )
            {
                return;
            }
        }

        throw new RefusalException(
            $"The console does not answer at {settings.Listen}. Its log may show why:",
            OwnCommand.In(layout, "logs", "--hsm", ConsoleProgram.Name)
        );
    }

    private static async Task<bool> AcceptsAsync(EndPoint address, CancellationToken cancel)
    {
        using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            var own =
                address is IPEndPoint any && (any.Address.Equals(IPAddress.Any) || any.Address.Equals(IPAddress.IPv6Any))
                    ? new IPEndPoint(any.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Loopback : IPAddress.IPv6Loopback, any.Port)
                    : address;
            await socket.ConnectAsync(own, cancel);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static async Task<int> LogInAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var settings = Settings(layout);
        using var identities = IamCommand.Open(parsed);
        var record = identities.Read().Record;
        var user = record.Find(record.Account(parsed.GetValue(IamCommand.Account)), parsed.GetValue(User)!);
        if (!await new SupervisorControl(layout).AnswersAsync(TimeSpan.Zero, cancel))
        {
            throw new RefusalException($"{layout.Root} is not started.", OwnService.StartCommand(layout.Root));
        }

        await WaitAsync(layout, settings, cancel);
        Screen.Note($"Open this address within {LoginAddresses.ValidMinutes} minutes. It logs you in once, as {user.Name}.");
        Results.Print(parsed, "url", new LoginAddresses(new ConsoleFiles(layout), TimeProvider.System).Create(settings, user.Id).AbsoluteUri);
        return 0;
    }

    private static async Task<int> EnableAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var endpoint = new EndpointFiles(layout).Read()
            ?? throw new RefusalException($"The console needs an endpoint, and {layout.Root} has none yet.", OwnCommand.In(layout, "endpoint create"));
        var present = new ConsoleFiles(layout).Read();
        var old = present ?? ConsoleFiles.Usual(endpoint);
        var settings = old with
        {
            Listen = parsed.GetValue(Listen) ?? old.Listen,
            IdleMinutes = parsed.GetValue(Idle) ?? old.IdleMinutes,
            Proxies = parsed.GetValue(Proxy) is [_, ..] proxies ? [.. proxies.Where(proxy => proxy.Length > 0)] : old.Proxies,
            PublicUrl = Changed(PublicUrl, old.PublicUrl, url => url),
            Certificate = Changed(Certificate, old.Certificate, Path.GetFullPath),
            Key = Changed(Key, old.Key, Path.GetFullPath),
        };
        if (settings.FindFault() is { } fault)
        {
            throw new RefusalException(fault);
        }

        CheckCertificate(settings);
        ListenAddress.RequireFree(IPEndPoint.Parse(settings.Listen), present?.Listen);
        await ApplyAsync(layout, settings, cancel);
        Screen.Line("To log in, run:");
        Screen.Command(OwnCommand.In(layout, "console"));
        return 0;

        string? Changed(Option<string?> option, string? before, Func<string, string> read) =>
            parsed.GetValue(option) switch
            {
                null => before,
                "" => null,
                var value => read(value),
            };
    }

    private static void CheckCertificate(ConsoleSettings settings)
    {
        try
        {
            using var certificate = settings.Certificate is null ? null : X509Certificate2.CreateFromPemFile(settings.Certificate, settings.Key);
        }
        catch (Exception wrong) when (wrong is CryptographicException or ArgumentException)
        {
            throw new RefusalException($"{settings.Certificate} and {settings.Key} are not a certificate and its private key in PEM: {wrong.Message}");
        }
    }

    private static async Task<int> DisableAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        new ConsoleFiles(layout).Delete();
        await new SupervisorControl(layout).DropAsync([ConsoleProgram.Name], cancel);
        Screen.Done("the console is off");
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
        await new ConsoleServer(parsed.Layout(), factory, TimeProvider.System).RunAsync(stop.Token);
        return 0;
    }
}
