using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.AdminCli.Supervision;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Hsms;
using Strongroom.AdminCli.Tests.Procedures;
using Strongroom.Deployment.Processes;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Supervision;

/// <summary>A script replaces the shell that gives a passphrase's file to the HSM's program.</summary>
[Collection(typeof(AloneInProcess))]
public sealed class ServiceUnsealingTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Service_tries_a_passphrase_that_arrives_late_and_reports_each_hsm_for_which_it_is_wrong()
    {
        await using var machine = new AnsweringMachine();
        using var programs = new ScriptedPrograms();
        using var stop = new CancellationTokenSource();
        using var systemd = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        systemd.Bind(new UnixDomainSocketEndPoint(machine.PathOf("notify")));
        var waiting = machine.Add("passphrase", HsmState.Sealed);
        var (changed, current, withFile) = (machine.Add("passphrase"), machine.Add("passphrase"), machine.Add("file"));
        foreach (var hsm in new[] { changed, current, withFile })
        {
            await File.WriteAllTextAsync(Path.Combine(hsm.Folder, "root.json"), """{"tag": "new"}""", Cancel);
        }

        var script = $"case \"$*\" in *{current.Name}*) exit 1 ;; esac; printf 'wrong\\nwords\\n' >&2; exit 3";
        await programs.AddAsync("bash", script);
        var passphrase = machine.PathOf("passphrase");
        var variables = new Dictionary<string, string>
        {
            ["NOTIFY_SOCKET"] = machine.PathOf("notify"),
            ["CREDENTIALS_DIRECTORY"] = Path.GetDirectoryName(passphrase)!,
        };
        var environment = new Systemd(name => variables.GetValueOrDefault(name));
        var service = new ServiceStart(machine.Layout, environment, NullLogger.Instance);

        var running = service.RunAsync(stop.Token);
        try
        {
            Assert.StartsWith($"READY=1\nSTATUS={waiting.Name} is sealed, ", await ReceiveAsync());
            Assert.Empty(programs.Calls);
            await File.WriteAllTextAsync(passphrase, "words\n", Cancel);

            Assert.StartsWith($"READY=1\nSTATUS={waiting.Name} is sealed and refused ", await ReceiveAsync());
            await Waiting.UntilAsync(() => service.FindFault(waiting.Name) == "wrong words");
            await Waiting.UntilAsync(() => service.FindFault(changed.Name) == "wrong words");
            await Waiting.UntilAsync(() => programs.Calls.Contains(current.Name, StringComparison.Ordinal));
        }
        finally
        {
            await stop.CancelAsync();
            await running.WaitAsync(Waiting.Limit, Cancel);
        }

        Assert.Contains($"{passphrase} unseal --detailed-exit-code --state {waiting.Folder} ", programs.Calls);
        Assert.Single(programs.Calls.Split('\n'), call => call.Contains(current.Name, StringComparison.Ordinal));
        Assert.DoesNotContain(withFile.Name, programs.Calls);
        Assert.Null(service.FindFault(current.Name));

        async Task<string> ReceiveAsync()
        {
            var message = new byte[1024];
            var receiving = systemd.ReceiveAsync(message.AsMemory(), Cancel).AsTask();
            return Encoding.UTF8.GetString(message, 0, await receiving.WaitAsync(Waiting.Limit, Cancel));
        }
    }

    // Kubernetes gives the service a credential, but does not listen.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Service_logs_a_failed_attempt_and_is_not_ready_during_an_attempt(bool listens)
    {
        await using var machine = new AnsweringMachine();
        using var programs = new ScriptedPrograms();
        using var stop = new CancellationTokenSource();
        using var systemd = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        systemd.Bind(new UnixDomainSocketEndPoint(machine.PathOf("notify")));
        var hsm = machine.Add("passphrase", HsmState.Sealed);
        await programs.AddAsync("bash", listens ? "exec /bin/sleep 600" : "echo no TPM >&2; exit 1");
        await File.WriteAllTextAsync(machine.PathOf("passphrase"), "words\n", Cancel);
        var variables = new Dictionary<string, string>
        {
            ["NOTIFY_SOCKET"] = listens ? machine.PathOf("notify") : "",
            ["CREDENTIALS_DIRECTORY"] = Path.GetDirectoryName(machine.PathOf("passphrase"))!,
        };
        var log = new ConcurrentQueue<string>();
        var environment = new Systemd(name => variables.GetValueOrDefault(name));
        var service = new ServiceStart(machine.Layout, environment, new SiteLog("service", log));

        var running = service.RunAsync(stop.Token);
        try
        {
            await Waiting.UntilAsync(() => running.IsCompleted || (listens ? programs.Calls is not "" : !log.IsEmpty));
        }
        finally
        {
            await stop.CancelAsync();
            await running.WaitAsync(Waiting.Limit, Cancel);
        }

        if (listens)
        {
            var message = new byte[1024];
            var receiving = systemd.ReceiveAsync(message.AsMemory(), Cancel).AsTask();
            var length = await receiving.WaitAsync(Waiting.Limit, Cancel);
            Assert.Equal("READY=1\nSTATUS=stopping", Encoding.UTF8.GetString(message, 0, length));
        }
        else
        {
            Assert.Matches($"{hsm.Name} was not unsealed .*: no TPM", string.Join('\n', log));
        }
    }

    [Fact]
    public async Task Service_logs_no_failure_if_a_command_unseals_the_hsm_during_its_attempt()
    {
        await using var machine = new AnsweringMachine();
        using var programs = new ScriptedPrograms();
        using var stop = new CancellationTokenSource();
        var hsm = machine.Add("passphrase", HsmState.Sealed);
        var done = machine.PathOf("done");
        await programs.AddAsync("bash", $"until [ -e {done} ]; do /bin/sleep 0.02; done; echo not sealed >&2; exit 1");
        await File.WriteAllTextAsync(machine.PathOf("passphrase"), "words\n", Cancel);
        var log = new ConcurrentQueue<string>();
        var environment = new Systemd(name => name == "CREDENTIALS_DIRECTORY" ? Path.GetDirectoryName(done) : null);
        var service = new ServiceStart(machine.Layout, environment, new SiteLog("service", log));

        var running = service.RunAsync(stop.Token);
        try
        {
            await Waiting.UntilAsync(() => programs.Calls is not "");
            hsm.Enter(HsmState.Active);
            await File.WriteAllTextAsync(done, "", Cancel);

            // A new process with a new root of trust gets a second attempt as soon as the first one has ended.
            machine.Pid = int.MaxValue;
            await File.WriteAllTextAsync(Path.Combine(hsm.Folder, "root.json"), """{"tag": "new"}""", Cancel);
            await Waiting.UntilAsync(() => programs.Calls.Split('\n').Length > 1);
        }
        finally
        {
            await stop.CancelAsync();
            await running.WaitAsync(Waiting.Limit, Cancel);
        }

        Assert.Empty(log);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(7)]
    public async Task Command_with_a_passphrase_file_returns_the_result_of_the_program(int exitCode)
    {
        using var programs = new ScriptedPrograms();
        await programs.AddAsync("bash", $"exit {exitCode}");
        var commands = new TerminalHsmCommands("/the/file");

        Assert.Equal(exitCode, await commands.ProvisionAsync(["create", "one"], takesPassphrase: true, Cancel));
        Assert.Equal(exitCode == 0, await commands.RunAsync(["create", "two"], takesPassphrase: true, Cancel));

        Assert.Matches(@"/the/file create one\n.* /the/file create two\z", programs.Calls);
    }
}
