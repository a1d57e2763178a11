using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Machines.Etcd.Configuration;

namespace Strongroom.Deployment.Processes.Supervision;

/// <summary>Processes of a DIR that still run after their supervisor was killed. They are found by DIR's folders, so strongroom.json is not needed.</summary>
internal sealed class LeftProcesses(Layout layout, TimeProvider time)
{
    /// <summary>Ends the processes with selected names, as a supervisor reports them. False if none ran.</summary>
    public async Task<bool> StopAsync(Func<string, bool> isSelected)
    {
        var hsms = new HsmStateFolders(layout).ListConfigured();
        ChildProgram[] servers = [ServersProgram.Program(layout), ConsoleProgram.Program(layout)];

        // The servers end first, because they need an HSM to sign the end of the trail.
        var stopped = await StopAsync(servers.Where(program => isSelected(program.Name)));
        stopped |= await StopAsync(hsms.Select(FindHsmProgram).OfType<ChildProgram>().Where(program => isSelected(program.Name)));

        // HSMs and servers write until they end, so their etcd must end after them.
        return await StopAsync(OwnEtcd.ProgramsIn(layout).Concat(MemberProgram.In(layout)).Where(program => isSelected(program.Name))) || stopped;
    }

    private async Task<bool> StopAsync(IEnumerable<ChildProgram> programs) => (await Task.WhenAll(programs.Select(StopAsync))).Any(stopped => stopped);

    /// <summary>Ends the program's process, whoever has started it. False if none ran.</summary>
    public async Task<bool> StopAsync(ChildProgram program)
    {
        using var process = program.Find();
        if (process is null)
        {
            return false;
        }

        await SupervisedProcess.EndAsync(program, process, time, NullLogger.Instance);
        return true;
    }

    // Null if the folder is a draft of an HSM that is still being created.
    private ChildProgram? FindHsmProgram(string folder)
    {
        try
        {
            return HsmLauncher.Program(layout, HsmId.Parse(Path.GetFileName(folder)));
        }
        catch (RefusalException)
        {
            return null;
        }
    }
}
