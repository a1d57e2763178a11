using System.Net.Sockets;
using System.Text;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.UserSeparation;
using Strongroom.Files;

namespace Strongroom.Manage.Tests.Deployment.Processes.UserSeparation;

public sealed class LaunchedProgramTests : IDisposable
{
    private readonly MachineFolder _machine = new();
    private readonly UnixSocketServer _listener;
    private readonly LauncherUnit _unit;

    public LaunchedProgramTests()
    {
        _unit = LauncherUnit.OfEtcd(_machine.Layout);
        Directory.CreateDirectory(_unit.Folder);
        _listener = new(_unit.SocketPath, backlog: 1);
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _listener.Dispose();
        _machine.Dispose();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Run_copies_the_output_and_reports_the_success_without_its_mark(bool succeeds)
    {
        using var output = new MemoryStream();
        var running = LaunchedProgram.RunAsync(_machine.Layout, _unit, "etcd", () => [new("GIVEN", "value")], output, Cancel);

        var (name, variables) = await AnswerAsync(succeeds ? "a line\n\0" : "a line\n");

        Assert.Equal(succeeds, await running);
        Assert.Equal("a line\n", Encoding.UTF8.GetString(output.ToArray()));
        Assert.Equal("etcd", name);
        Assert.Contains("\"GIVEN\":\"value\"", variables);
        Assert.DoesNotContain("\"PATH\"", variables);
    }

    [Fact]
    public async Task Run_copies_an_output_that_is_longer_than_its_buffer()
    {
        using var output = new MemoryStream();
        var text = string.Join('\n', Enumerable.Range(0, 2000));
        var running = LaunchedProgram.RunAsync(_machine.Layout, _unit, "etcd", () => [], output, Cancel);

        await AnswerAsync($"{text}\0");

        Assert.True(await running);
        Assert.Equal(text, Encoding.UTF8.GetString(output.ToArray()));
    }

    [Theory]
    [InlineData("[]", "")]
    [InlineData("damaged", "")]
    [InlineData("""[{"name":"etcd","files":["etcd"]}]""", "etcd")]
    public async Task Launcher_counts_as_outdated_when_it_does_not_know_the_question(string answer, string expected)
    {
        var asking = LaunchedProgram.FindOutdatedAsync(_unit, Cancel);

        Assert.Equal(Launcher.OutdatedQuestion, (await AnswerAsync(answer)).Name);

        Assert.Equal(expected, string.Concat((await asking).Select(process => process.Name)));
    }

    [Theory]
    [InlineData(true, "console")]
    [InlineData(false, "servers")]
    public async Task Unit_of_the_servers_is_asked_for_the_right_program(bool isConsole, string program)
    {
        using var stop = new CancellationTokenSource();
        Directory.CreateDirectory(_machine.Layout.Servers);
        using var launcher = new UnixSocketServer(LauncherUnit.OfServers(_machine.Layout).SocketPath, backlog: 1);
        var request = "";
        var serving = launcher.ServeAsync(ServeAsync, 1, _ => { }, stop.Token);

        // A stream without room stands for a log on a full disk.
        using var full = new MemoryStream(Array.Empty<byte>());
        await LaunchedProgram.RunAsync(_machine.Layout, isConsole, new("FIPS", "provider"), full, Cancel).WaitAsync(Waiting.Limit, Cancel);
        await stop.CancelAsync();
        await serving;

        Assert.StartsWith($"{program} {{", request, StringComparison.Ordinal);
        Assert.Contains("\"FIPS\":\"provider\"", request);

        async Task ServeAsync(Socket connection, CancellationToken cancel)
        {
            await using var stream = new NetworkStream(connection);
            using var reader = new StreamReader(stream);
            request = $"{await reader.ReadLineAsync(cancel)} {await reader.ReadLineAsync(cancel)}";
            await stream.WriteAsync("a line\n"u8.ToArray(), cancel);
        }
    }

    [Fact]
    public async Task Run_prepares_nothing_when_it_is_stopped_before_the_launcher_listens()
    {
        using var stop = new CancellationTokenSource();
        var unit = LauncherUnit.OfServers(_machine.Layout);
        await stop.CancelAsync();

        Assert.False(await LaunchedProgram.RunAsync(_machine.Layout, unit, "servers", () => throw new InvalidOperationException(), Stream.Null, stop.Token));
    }

    [Fact]
    public async Task Unit_without_a_launcher_has_no_outdated_process() =>
        Assert.Empty(await LaunchedProgram.FindOutdatedAsync(LauncherUnit.OfServers(_machine.Layout), Cancel));

    [Fact]
    public async Task Run_passes_on_the_variables_of_the_libraries()
    {
        Environment.SetEnvironmentVariable("OPENSSL_OF_A_TEST", "value");

        var running = LaunchedProgram.RunAsync(_machine.Layout, _unit, "etcd", () => [], Stream.Null, Cancel);
        var (_, variables) = await AnswerAsync("");
        await running;

        Assert.Contains("\"OPENSSL_OF_A_TEST\":\"value\"", variables);
    }

    private async Task<(string? Name, string? Variables)> AnswerAsync(string answer)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        (string?, string?) lines = default;
        await _listener.ServeAsync(ServeAsync, 1, _ => stop.Cancel(), stop.Token);
        return lines;

        async Task ServeAsync(Socket connection, CancellationToken cancel)
        {
            await using var stream = new NetworkStream(connection);
            using var reader = new StreamReader(stream);
            lines = (await reader.ReadLineAsync(cancel), await reader.ReadLineAsync(cancel));
            await stream.WriteAsync(Encoding.UTF8.GetBytes(answer), cancel);
            await stop.CancelAsync();
        }
    }
}
