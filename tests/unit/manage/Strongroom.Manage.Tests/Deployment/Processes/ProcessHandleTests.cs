using Strongroom.Deployment.Processes;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Processes;

public sealed class ProcessHandleTests : EmptyDeployment
{
    [Theory]
    [InlineData("/opt/program", true)]
    [InlineData("other", false)]
    public void Process_is_found_by_its_file_name_and_whole_arguments(string program, bool isFound)
    {
        using var shell = new NamedShell(program, ["--dir", Layout.Root, "last"]);

        using var found = ProcessHandle.FindByCommandLine("program", ["--dir", Layout.Root]);

        Assert.Equal(isFound ? shell.Id : 0, found?.Id ?? 0);
        Assert.Null(ProcessHandle.FindByCommandLine("program", ["dir", Layout.Root]));
        Assert.Null(ProcessHandle.FindByCommandLine("program", [Layout.Root, "las"]));
    }

    [Theory]
    [InlineData("rosetta")]
    [InlineData("/usr/bin/qemu-x86_64")]
    [InlineData("x86_64-binfmt-P")]
    public void Emulator_does_not_count_as_the_program(string emulator)
    {
        using var shell = new NamedShell(emulator, [Layout.Root]);

        // The word after the shell's name is its option.
        using var found = ProcessHandle.FindByCommandLine("-c", [Layout.Root]);

        Assert.Equal(shell.Id, found?.Id);
    }

    [Fact]
    public async Task Ended_process_is_noticed_and_takes_no_signal()
    {
        using var shell = new NamedShell("program", []);
        using var handle = ProcessHandle.Open(shell.Id)!;
        Assert.False(await handle.WaitAsync(TimeProvider.System, new CancellationToken(canceled: true)));

        handle.End();

        Assert.Equal(NamedShell.Killed, await shell.ExitCodeAsync());
        Assert.True(await handle.WaitAsync(TimeProvider.System, Cancel));
        handle.AskToEnd();
    }

    [Fact]
    public void Program_is_found_by_its_socket_when_its_command_line_is_hidden()
    {
        var program = HsmLauncher.Program(Layout, First.Id) with { Socket = At("own.sock") };
        Assert.Null(program.Find());
        using var socket = new UnixSocketServer(At("own.sock"), backlog: 4);

        using var found = program.Find();

        Assert.Equal(Environment.ProcessId, found?.Id);
    }

    [Fact]
    public void Command_that_names_the_folder_of_an_hsm_is_not_taken_for_the_hsm()
    {
        var program = HsmLauncher.Program(Layout, First.Id);
        using var command = new NamedShell("strongroom", program.Identity);

        Assert.Null(program.Find());
    }

    [Fact]
    public void Process_does_not_find_itself()
    {
        var own = File.ReadAllText("/proc/self/cmdline").Split('\0');

        using var found = ProcessHandle.FindByCommandLine(Path.GetFileName(own[0]), own[1..^1]);

        Assert.NotEqual(Environment.ProcessId, found?.Id);
    }
}
