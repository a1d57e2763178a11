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
        var anyRan = await StopSelectedAsync(servers);
        anyRan |= await StopSelectedAsync(hsms.Select(FindHsmProgram).OfType<ChildProgram>());

        // HSMs and servers write until they end, so their etcd must end after them.
        anyRan |= await StopSelectedAsync(OwnEtcd.ProgramsIn(layout).Concat(MemberProgram.ListWithData(layout)));
        return anyRan;

        async Task<bool> StopSelectedAsync(IEnumerable<ChildProgram> programs) =>
            (await Task.WhenAll(programs.Where(program => isSelected(program.Name)).Select(StopAsync))).Contains(true);
    }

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
