using System.Collections.Concurrent;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.AdminCli.Tests.Procedures;

/// <summary>
/// Kills a command after the effect of each step, and repeats it each time. If the procedure has a journal, the command is also killed between the
/// record and the effect of each change. So each repetition gets one step further, and has only the files and the HSMs to know what is done.
/// </summary>
/// <param name="isOn">False: only notes the steps.</param>
internal sealed class Interruptions(Layout layout, bool isOn, Action<string> log) : IProgress<ProgressReport>, IProcedureHook
{
    private readonly HashSet<string> _kills = [];

    /// <summary>The steps that have ended, in their order. A repeated step is listed again.</summary>
    public List<(string Command, string Step)> Steps { get; } = [];

    public ConcurrentQueue<ProgressReport> Reports { get; } = [];

    /// <summary>The name of a step that can't run in a test.</summary>
    public string? Skipped { get; init; }

    /// <summary>Gets the name of each step that has ended, before the kill.</summary>
    public Action<string> AfterStep { get; set; } = _ => { };

    public async Task RunAsync(Func<Task> command)
    {
        while (true)
        {
            try
            {
                await command();
                return;
            }
            catch (KilledException killed)
            {
                log(killed.Message);

                // The runner has changed the journal because of the exception, but a killed process can't do that.
                foreach (var entry in killed.Journal)
                {
                    new Journal(layout).Change(entry.Command, entry.Cluster, _ => entry with { Process = "killed" });
                }
            }
        }
    }

    public void Report(ProgressReport value)
    {
        Reports.Enqueue(value);
        log(value.Text);
    }

    public Procedure Wrap(Procedure procedure) =>
        procedure with
        {
            Steps = [.. from step in procedure.Steps where step.Name != Skipped select step with { Run = cancel => RunStepAsync(procedure, step, cancel) }],
        };

    private async Task RunStepAsync(Procedure procedure, ProcedureStep step, CancellationToken cancel)
    {
        // A step can have the same name twice in one list, but not the same id.
        var name = $"'{step.Name}' ({procedure.Command}, {step.Id})";
        if (procedure.OptionsToContinue is not null && step.Kind is StepKind.Prepare or StepKind.Change)
        {
            KillOnce($"before {name}");
        }

        await step.Run(cancel);
        log($"done: {name}");
        Steps.Add((procedure.Command, step.Name));
        AfterStep(step.Name);
        KillOnce($"after {name}");
    }

    private void KillOnce(string place)
    {
        if (isOn && _kills.Add(place))
        {
            throw new KilledException($"killed {place}", new Journal(layout).Read());
        }
    }

#pragma warning disable CA1032, CA1064 // Only this class throws and catches it.
    private sealed class KilledException(string message, JournalEntry[] journal) : Exception(message)
#pragma warning restore CA1032, CA1064
    {
        public JournalEntry[] Journal => journal;
    }
}
