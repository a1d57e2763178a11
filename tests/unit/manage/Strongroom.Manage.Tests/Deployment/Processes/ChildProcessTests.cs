using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.IO.Pipes;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Processes;
using Strongroom.Files;

namespace Strongroom.Manage.Tests.Deployment.Processes;

public sealed class ChildProcessTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Cancelled_wait_ends_the_command()
    {
        using var folder = new TemporaryDirectory();
        using var stop = new CancellationTokenSource();
        var waiting = ChildProcess.CaptureAsync(Shell($"cd {folder.Path}; sleep 600 & echo $$ $! >draft; mv draft pids; wait"), input: default, stop.Token);
        await Waiting.UntilAsync(() => File.Exists(folder["pids"]));
        var pids = (await File.ReadAllTextAsync(folder["pids"], Cancel)).Split(' ').Select(pid => int.Parse(pid, CultureInfo.InvariantCulture)).ToArray();
        Assert.All(pids, pid => Assert.NotNull(ProcFiles.ReadStart(pid)));

        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        Assert.Null(ProcFiles.ReadStart(pids[0]));
        await Waiting.UntilAsync(() => ProcFiles.ReadStart(pids[1]) is null);
    }

    [Fact]
    public async Task Capture_passes_more_than_a_pipe_holds_on_each_stream()
    {
        var (exitCode, output, errors) = await ChildProcess.CaptureAsync(Shell("head -c 200000 /dev/zero >&2; cat; exit 3"), new byte[300_000], Cancel);
        Assert.Equal((3, 300_000, 200_000), (exitCode, output.Length, errors.Length));
    }

    [Fact]
    public async Task Capture_returns_the_message_of_a_program_that_ignores_its_input() =>
        Assert.Equal((1, "", "no\n"), await ChildProcess.CaptureAsync(Shell("echo no >&2; exit 1"), new byte[300_000], Cancel));

    [Fact]
    public async Task Program_reads_an_inherited_descriptor()
    {
        using var pipe = new AnonymousPipeServerStream(PipeDirection.Out, HandleInheritability.Inheritable);
        await pipe.WriteAsync("7\n"u8.ToArray(), Cancel);
        Assert.Equal(7, (await Process.RunAsync(Shell($"read code <&{pipe.GetClientHandleAsString()}; exit $code"), Cancel)).ExitCode);
        pipe.DisposeLocalCopyOfClientHandle();
    }

    [Fact]
    public Task Missing_program_is_reported() =>
        Assert.ThrowsAsync<Win32Exception>(() => ChildProcess.CaptureAsync(new("/nonexistent"), input: default, Cancel));

    [Fact]
    public async Task Stopped_program_ends_cleanly_when_it_is_resumed()
    {
        using var process = Process.Start(Shell("trap 'exit 5' TERM; kill -STOP $$; exit 1"))!;
        using var handle = ProcessHandle.Open(process.Id)!;
        await Waiting.UntilAsync(() => new TurnHolder(process.Id, TurnHolder.StartOf(process.Id), 0).StandsStill);
        Assert.False(ProcFiles.WaitsForDisk(process.Id));

        handle.AskToEnd();
        handle.Resume();

        await process.WaitForExitAsync(Cancel);
        Assert.Equal(5, process.ExitCode);
    }

    private static ProcessStartInfo Shell(string script) => new("bash", ["-c", script]);
}
