using System.IO.Pipes;
using System.Text;
using Strongroom.AdminCli.Tests.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Logs;
using Strongroom.Deployment.Processes.Supervision;

namespace Strongroom.AdminCli.Tests.Supervision;

/// <summary>How the supervisor and its programs start. These tests change the environment of this process.</summary>
[Collection(typeof(AloneInProcess))]
public sealed class SupervisorLaunchTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Supervisor_starts_once_with_a_private_umask_and_appends_to_its_log()
    {
        using var folder = new IdleFolder();
        using var programs = new ScriptedPrograms();

        // This shell runs the product's script with a script in the place of `strongroom`.
        await programs.AddAsync("bash", "script=$2; shift 3; exec /bin/bash -c \"$script\" supervisor \"$@\"");
        using var pipe = new AnonymousPipeServerStream(PipeDirection.Out, HandleInheritability.Inheritable);
        var leak = $"[ -p /proc/$$/fd/{pipe.GetClientHandleAsString()} ] && echo inherited a descriptor";
        await programs.AddAsync("supervisor", $"echo \"$* $(umask) $(pwd)\"; {leak}; echo failed >&2");
        await File.WriteAllTextAsync(folder.Layout.SupervisorLog, "earlier\n", Cancel);
        var control = new SupervisorControl(folder.Layout);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => control.StartAsync(Cancel));

        pipe.DisposeLocalCopyOfClientHandle();
        Assert.EndsWith($":\nearlier\nsupervise --dir {folder.Layout.Root} 0077 /\nfailed", refusal.Message);
    }

    [Fact]
    public async Task Folder_in_development_mode_gets_no_supervisor()
    {
        using var folder = new IdleFolder();
        using var programs = new ScriptedPrograms();
        await programs.AddAsync("bash");
        DevelopmentRecord.Default.Write(folder.Layout);
        var control = new SupervisorControl(folder.Layout);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => control.StartAsync(Cancel));

        Assert.Contains("is in development mode", refusal.Message);
        Assert.Empty(programs.Calls);
    }

    [Theory]
    [InlineData("NOTIFY_SOCKET", false)]
    [InlineData("CREDENTIALS_DIRECTORY", false)]
    [InlineData("STRONGROOM_DECRYPTED", false)]
    [InlineData("STRONGROOM_OTHER", true)]
    public void Servers_inherit_all_variables_except_those_of_systemd(string variable, bool isInherited)
    {
        using var folder = new IdleFolder($"{variable}=value");

        Assert.Equal(isInherited, ServersProgram.Program(folder.Layout).Environment.ContainsKey(variable));
    }

    [Fact]
    public async Task New_lines_of_a_program_are_printed_with_its_name_while_it_runs()
    {
        using var folder = new TemporaryDirectory();
        using var output = new MemoryStream();
        await File.WriteAllTextAsync(folder["log"], "earlier\n", Cancel);
        PrintedLogs.OfProcess = new(output);
        try
        {
            await PrintedLogs.CopyWhileAsync("servers", folder["log"], RunAsync);
        }
        finally
        {
            PrintedLogs.OfProcess = null;
        }

        Assert.Equal("servers  new\n", Encoding.UTF8.GetString(output.ToArray()));

        async Task RunAsync()
        {
            await File.AppendAllTextAsync(folder["log"], "new\n", Cancel);
            await Waiting.UntilAsync(() => output.Length > 0);
        }
    }
}
