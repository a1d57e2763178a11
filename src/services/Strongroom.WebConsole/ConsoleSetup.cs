using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Strongroom.Aws.Serving;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Files;

namespace Strongroom.WebConsole;

/// <summary>Turns the console on and off, and changes its settings.</summary>
public sealed class ConsoleSetup(Layout layout, IProgress<ProgressReport> progress, TimeProvider time)
{
    private static readonly TimeSpan StartsWithin = TimeSpan.FromSeconds(60);

    /// <exception cref="RefusalException">The console is off.</exception>
    public ConsoleSettings Read() =>
        InheritAndRead() ?? throw new RefusalException($"The console of {layout.Root} is off.", OwnCommand.In(layout, "console enable"));

    /// <param name="change">Gets the present settings, or the defaults if the console is off, and returns the new settings.</param>
    public async Task EnableAsync(Func<ConsoleSettings, ConsoleSettings> change, CancellationToken cancel)
    {
        var endpoint = new EndpointFiles(layout).Read()
            ?? throw new RefusalException($"The console needs an endpoint, and {layout.Root} has none yet.", OwnCommand.In(layout, "endpoint enable"));
        var present = InheritAndRead();
        var settings = change(present ?? ConsoleFiles.Default(endpoint));
        settings.RequireValid();
        CheckCertificate(settings);

        // Give the servers access only to the files that this command names, so apply the change to the defaults.
        // The stored paths can't be trusted, because the servers' user can edit them.
        var fromCommand = change(ConsoleFiles.Default(endpoint));
        ServiceUnit.LendToServers(layout, [.. new[] { fromCommand.Certificate, fromCommand.Key }.OfType<string>()]);

        ListenAddress.RequireFree(IPEndPoint.Parse(settings.Listen), present?.Listen);
        await ApplyAsync(settings, cancel);
    }

    public async Task DisableAsync(CancellationToken cancel)
    {
        if (!Directory.Exists(layout.Root))
        {
            throw new RefusalException($"There is no deployment in {layout.Root}.", "Name the deployment's folder with --dir.");
        }

        new SharedSettings(layout).Set(new SharedConsole(layout), null, new ConsoleFiles(layout).Delete);
        await new SupervisorControl(layout, time).AwaitRemovedAsync([ConsoleProgram.Name], cancel);
        progress.Done("the console is off");
    }

    /// <summary>Stores settings, and waits until the console uses them.</summary>
    public async Task ApplyAsync(ConsoleSettings settings, CancellationToken cancel)
    {
        settings.RequireValid();
        var files = new ConsoleFiles(layout);
        var records = new EndpointFiles(layout).Records;
        var present = files.Read();
        ConsoleRights.RequireApprovedProxies(records, present, settings);
        new SharedSettings(layout).Set(new SharedConsole(layout), SharedConsole.ValueOf(settings), () =>
        {
            ConsoleRights.RequireApprovedProvider(records.Read(), present, settings);
            files.Write(settings);
        });
        await OwnService.RequireAsync(layout, time, cancel);
        await new SupervisorControl(layout, time).RenewIfOutdatedAsync(cancel);
        await new SupervisorControl(layout, time).StartAsync(cancel);
        await WaitUntilServingAsync(settings, cancel);
        progress.Done($"the console is at {settings.PublicAddress}");
    }

    /// <summary>Waits until the console serves with these settings. Refuses at once if the deployment is not started.</summary>
    public async Task RequireServingAsync(ConsoleSettings settings, CancellationToken cancel)
    {
        if (!await new SupervisorControl(layout, time).AnswersAsync(TimeSpan.Zero, cancel))
        {
            throw new RefusalException($"{layout.Root} is not started.", OwnService.StartCommand(layout.Root));
        }

        await SupervisorSocket.AskAsync(layout, SupervisorVerb.Reload, cancel); // The console may have been inherited just now.
        await WaitUntilServingAsync(settings, cancel);
    }

    // Inherits the deployment's settings first. Otherwise a command on a new machine would reset them to defaults.
    private ConsoleSettings? InheritAndRead()
    {
        new SharedSettings(layout).Inherit(new SharedConsole(layout));
        return new ConsoleFiles(layout).Read();
    }

    private async Task WaitUntilServingAsync(ConsoleSettings settings, CancellationToken cancel)
    {
        var files = new ConsoleFiles(layout);
        for (var poll = new PollTimer(StartsWithin, time); !poll.IsOver; await poll.PauseAsync(cancel))
        {
            if (files.WasServed(settings) && await IsSocketOpenAsync(files.Socket, cancel) && await IsPortOpenAsync(IPEndPoint.Parse(settings.Listen), cancel))
            {
                return;
            }
        }

        throw new RefusalException(
            $"The console does not answer at {settings.Listen}. Its log may show why:",
            OwnCommand.In(layout, "logs", "--hsm", ConsoleProgram.Name)
        );
    }

    private static async Task<bool> IsSocketOpenAsync(string socket, CancellationToken cancel)
    {
        try
        {
            using var connection = await UnixSocketClient.ConnectAsync(socket, cancel);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static async Task<bool> IsPortOpenAsync(IPEndPoint listen, CancellationToken cancel)
    {
        using var socket = new Socket(listen.AddressFamily, SocketType.Stream, ProtocolType.Unspecified);
        var isAny = listen.Address.Equals(IPAddress.Any) || listen.Address.Equals(IPAddress.IPv6Any);
        var loopback = listen.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Loopback : IPAddress.IPv6Loopback;
        try
        {
            await socket.ConnectAsync(isAny ? new IPEndPoint(loopback, listen.Port) : listen, cancel);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static void CheckCertificate(ConsoleSettings settings)
    {
        try
        {
            if (settings.Certificate is { } certificate)
            {
                ServedCertificate.Check(certificate, settings.Key ?? certificate);
            }
        }
        catch (CryptographicException wrong)
        {
            throw new RefusalException(wrong.Message);
        }
    }
}
