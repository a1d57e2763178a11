using System.Diagnostics;
using System.IO.Pipes;
using Strongroom.AdminCli.Terminal;
using Strongroom.AdminCli.Tests.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Hsms;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Files;

namespace Strongroom.AdminCli.Tests.Terminal;

[Collection(typeof(AloneInProcess))]
public sealed class DeploymentOwnerTests
{
    [Fact]
    public async Task Owner_is_the_user_and_the_group_of_an_existing_folder()
    {
        using var folder = new TemporaryDirectory();
        var stat = new ProcessStartInfo("stat", ["--printf", "(%u, %g)", folder.Path]);

        var (_, owner, _) = await ChildProcess.CaptureAsync(stat, input: default, TestContext.Current.CancellationToken);

        Assert.Equal(owner, $"{FileOwner.Find(folder.Path)}");
        Assert.Null(FileOwner.Find(folder["missing"]));
    }

    [Theory]
    [InlineData("status")]
    [InlineData("status --dir missing")]
    public async Task Process_of_the_owner_runs_the_command_and_hides_the_pipes_from_its_children(string line)
    {
        using var folder = new IdleFolder($"STRONGROOM_RUNS_AS_OWNER=1 STRONGROOM_HAND_OVER=unit {RootCaller.Variable}=none");

        Assert.Null(await DeploymentOwner.RunAsOwnerIfRootAsync(IdleFolder.Parse(line), line.Split(' ')));

        Assert.Null(Environment.GetEnvironmentVariable(RootCaller.Variable));
        Assert.False(RootCaller.StartsService);
    }

    [Fact]
    public void Denied_access_names_the_owner_if_root_has_started_the_command()
    {
        using var folder = new IdleFolder("STRONGROOM_RUNS_AS_OWNER=1");

        var step = DeploymentOwner.NextStepAfter(new UnauthorizedAccessException());

        Assert.StartsWith($"The command runs as the user {Environment.UserName}, who owns", step, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task Root_is_asked_to_start_the_service_only_for_a_hand_over(bool handsOver, bool works)
    {
        var cancel = TestContext.Current.CancellationToken;
        using var folder = new IdleFolder(handsOver ? "STRONGROOM_HAND_OVER=unit" : "");
        await using var machine = new AnsweringMachine();
        machine.Add();
        using var requests = new AnonymousPipeServerStream(PipeDirection.In);
        using var answers = new AnonymousPipeServerStream(PipeDirection.Out);
        Environment.SetEnvironmentVariable(RootCaller.Variable, $"{GiveAway(requests)} {GiveAway(answers)}");
        await answers.WriteAsync(new[] { Convert.ToByte(works) }, cancel);
        try
        {
            await DeploymentOwner.RunAsOwnerIfRootAsync(IdleFolder.Parse("status"), ["status"]);
            var failure = await Record.ExceptionAsync(() => new SupervisorControl(machine.Layout).StartAsync(cancel));

            Assert.Equal(works ? null : typeof(RefusalException), failure?.GetType());
            Assert.Equal(handsOver, RootCaller.StartsService);
            if (handsOver)
            {
                var request = new byte[1];
                await requests.ReadExactlyAsync(request, cancel).AsTask().WaitAsync(Waiting.Limit, cancel);
                Assert.Equal(RootRequest.StartService, (RootRequest)request[0]);
            }
        }
        finally
        {
            RootCaller.OpenPipes(null);
            RootCaller.StartsService = false;
        }

        // The product closes this end of the pipe.
        static string GiveAway(AnonymousPipeServerStream pipe)
        {
            var descriptor = pipe.GetClientHandleAsString();
            pipe.ClientSafePipeHandle.SetHandleAsInvalid();
            return descriptor;
        }
    }

    [Fact]
    public async Task Process_of_the_owner_can_write_to_the_file_that_root_has_opened()
    {
        var cancel = TestContext.Current.CancellationToken;
        using var folder = new TemporaryDirectory();
        var start = new ProcessStartInfo("/bin/bash", ["-c", "echo backup >&$STRONGROOM_OUTPUT_DESCRIPTOR"]);

        using (var output = OutputFile.Open(RealCommands.Parse("backup", "create", "--out", folder["file"]))!)
        {
            output.HandTo(start);
            Assert.Equal(0, (await Process.RunAsync(start, cancel)).ExitCode);
            output.RenameDraft();
        }

        Assert.Equal("backup\n", await File.ReadAllTextAsync(folder["file"], cancel));
    }

    [Fact]
    public async Task Output_goes_only_to_the_file_that_root_has_opened()
    {
        var cancel = TestContext.Current.CancellationToken;
        using var folder = new IdleFolder();
        await File.WriteAllTextAsync("source", "backup", cancel);
        using var draft = File.OpenHandle("draft", FileMode.Create, FileAccess.Write, FileShare.ReadWrite);
        Environment.SetEnvironmentVariable("STRONGROOM_OUTPUT_DESCRIPTOR", $"{draft.DangerousGetHandle()}");
        draft.SetHandleAsInvalid(); // The product closes it.

        await OutputFile.WriteAsync("source", "file", cancel);

        Assert.Equal("backup", await File.ReadAllTextAsync("draft", cancel));
        Assert.False(File.Exists("file"));
    }
}
