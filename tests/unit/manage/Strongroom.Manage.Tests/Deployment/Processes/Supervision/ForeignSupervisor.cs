using System.Diagnostics;
using System.Text.Json;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Processes;

namespace Strongroom.Manage.Tests.Deployment.Processes.Supervision;

/// <summary>Answers as a supervisor of another installation. It has its own process, so a command can end it.</summary>
internal sealed class ForeignSupervisor : IDisposable
{
    // The numbers are AF_UNIX and SOCK_STREAM. The alarm ends the process if the tests crash.
    private const string Script = """
        $SIG{PIPE} = 'IGNORE';
        alarm 600;
        socket(SERVER, 1, 1, 0) && bind(SERVER, pack('S Z108', 1, $ARGV[0])) && listen(SERVER, 16) or die $!;
        syswrite(STDOUT, "ready\n");
        while (accept(CALLER, SERVER)) {
            syswrite(CALLER, $ARGV[1]) if sysread(CALLER, $verb, 1);
            close(CALLER);
        }
        """;

    private readonly TemporaryDirectory _programs = TemporaryDirectory.ForPrograms();
    private readonly Process _process;

    /// <param name="child">The name of the only program that it reports.</param>
    public ForeignSupervisor(MachineFolder machine, string? version, string child)
    {
        var perl = SystemPrograms.Find("perl");
        Assert.SkipWhen(perl is null, "perl is not installed");
        Program = _programs["supervisor"];
        ChildReport[] reports = [new(child, ChildState.Waiting, 0, 1, "ended") { SenderVersion = version }];
        var answer = JsonSerializer.Serialize(reports, ChildJson.Default.ChildReportArray);
        var socket = Path.GetFileName(machine.Layout.SupervisorSocket);
        string[] copy = ["-c", "cp \"$1\" \"$0\" && shift && exec \"$0\" \"$@\"", Program, perl!];
        var start = new ProcessStartInfo("/bin/sh", [.. copy, "-e", Script, socket, answer])
        {
            WorkingDirectory = machine.Layout.Root,
            RedirectStandardOutput = true,
        };
        _process = Process.Start(start)!;
        Assert.Equal("ready", _process.StandardOutput.ReadLine());
    }

    /// <summary>The file that the process runs. Delete it to simulate an update.</summary>
    public string Program { get; }

    public int Id => _process.Id;

    public bool IsRunning => ProcFiles.ReadStart(Id) is not null;

    public async Task<int> ExitCodeAsync()
    {
        var cancel = TestContext.Current.CancellationToken;
        await _process.WaitForExitAsync(cancel).WaitAsync(Waiting.Limit, cancel);
        return _process.ExitCode;
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
        _programs.Dispose();
    }
}
