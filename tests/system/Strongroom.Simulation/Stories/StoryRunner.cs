using Strongroom.Simulation.Acts;

namespace Strongroom.Simulation.Stories;

/// <summary>Runs stories, each on a new deployment.</summary>
/// <param name="shared">The stores for several machines. Null if only one is possible.</param>
internal sealed class StoryRunner(Func<Layout, IMachine> newMachine, SharedStores? shared)
{
    private const int MeasureEvery = 250;

    // Only for a step that hangs.
    private static readonly TimeSpan MaxRealTime = TimeSpan.FromMinutes(5);

    /// <summary>Whether work of an earlier story still runs. No further story can run in this process.</summary>
    public bool IsStuck { get; private set; }

    public async Task<StoryResult> RunAsync(IEnumerable<Step> story, int maxActs = int.MaxValue)
    {
        var steps = new Queue<Step>(story.Take((int)Math.Min(int.MaxValue, 5L * maxActs)));
        var stores = steps.All(step => step.Machine is null) ? null : shared ?? throw new NotSupportedException("Real processes have only one machine.");
        var (site, done) = (new Site(newMachine, stores), new List<(Step Step, string Text)>());
        try
        {
            await LimitAsync(site.CreateAsync());
            var runner = new StepRunner(site);
            await LimitAsync(runner.CheckAsync());
            while (done.Count < maxActs && steps.TryDequeue(out var step))
            {
                if (Begin(step) is not { } plan)
                {
                    continue;
                }

                var other =
                    step.Fault == Fault.TogetherWithNext && !step.Act.RunsAlone && steps.TryPeek(out var next) && !next.Act.RunsAlone
                        ? Begin(steps.Dequeue() with { Fault = Fault.None, Write = 0 })
                        : null;
                done[^1] = step.Fault == Fault.TogetherWithNext && other is null ? (step with { Fault = Fault.None }, plan.Text) : done[^1];
                await LimitAsync(other is null ? runner.RunAsync(step, plan) : runner.RunTogetherAsync(plan, other));
                if (done.Count % MeasureEvery == 0)
                {
                    Bounds.Check(site);
                }
            }

            Bounds.Check(site);
            return new(done, null, string.Join(", ", Bounds.Measure(site).Select(size => $"{size.Value} {size.What}")));
        }
        catch (Exception failed)
        {
            var rule = $"{done.LastOrDefault().Step?.Act.Name ?? "init"} or its check ends with {failed.GetType().Name}";
            return new(done, failed as BrokenRuleException ?? new(rule, Transcript.IsVerbose ? $"{failed}" : failed.Message), Transcript.LastLines);
        }
        finally
        {
            Disk.FailAt(0, MachineState.NoFault);
            var stop = IsStuck ? Task.CompletedTask : LimitAsync(site.StopAsync());
            await stop.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            IsStuck |= stop.IsFaulted;
        }

        Plan? Begin(Step step)
        {
            var host = site.Here = site.Serving[(step.Machine ?? 0) % site.Serving.Length];
            if (step.Act.Plan(site, step.Number) is not { } plan)
            {
                return null;
            }

            var text = site.HasSharedStores ? $"{host.Name}: {plan.Text}" : plan.Text;
            done.Add((step, text));
            Transcript.Add($"== {done.Count}: {step}: {text}");

            // Two acts can run at the same time on different machines.
            return plan with
            {
                RunAsync = cancel => site.AtAsync([host], () => plan.RunAsync(cancel)),
            };
        }
    }

    private async Task LimitAsync(Task work)
    {
        for (
            var end = Clock.Real + MaxRealTime;
            !work.IsCompleted;
            await work.WaitAsync(TimeSpan.FromMinutes(1)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing)
        )
        {
            IsStuck = Clock.Real > end;
            BrokenRuleException.ThrowIf(IsStuck, "a step never ends", "");
        }

        await work;
    }
}
