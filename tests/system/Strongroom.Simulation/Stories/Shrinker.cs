namespace Strongroom.Simulation.Stories;

/// <summary>
/// Shortens a failing story by delta debugging: it leaves out ever smaller parts as long as the same rule breaks. CsCheck's own shrinking draws new random
/// samples, and needs more runs than a story can afford.
/// </summary>
internal sealed class Shrinker(StoryRunner runner, StoryResult failed)
{
    // The clocks count nanoseconds in 64 bits, which last for 292 years.
    private static readonly TimeSpan MaxSimulated = TimeSpan.FromDays(200 * 365);

    private readonly DateTimeOffset _end = Clock.Real.AddMinutes(5);
    private StoryResult _shortest = failed;

    private Step[] Steps => [.. _shortest.Steps.Select(step => step.Step)];

    public async Task<StoryResult> RunAsync()
    {
        // Most defects need only the rare acts, and one key of each kind.
        await TryAsync([.. Steps[..^1].Where(step => step.Act.Weight <= 25 || step.Act.Name.StartsWith("create", StringComparison.Ordinal)), Steps[^1]]);
        await TryAsync([.. Steps[..^1].Select(WithoutFault), Steps[^1]]);
        for (var size = Steps.Length - 1; size > 0; size = Math.Min(size / 2, Steps.Length / 2))
        {
            for (var start = 0; start < Steps.Length - 1; )
            {
                start += await TryAsync([.. Steps[..start], .. Steps[Math.Min(start + size, Steps.Length - 1)..]]) ? 0 : size;
            }
        }

        for (var index = 0; index < Steps.Length; index++)
        {
            _ = Steps[index].Fault != Fault.None && await TryAsync([.. Steps[..index], WithoutFault(Steps[index]), .. Steps[(index + 1)..]]);
        }

        return _shortest;
    }

    private static bool EndsLike(StoryResult one, StoryResult other) =>
        one.Failure?.Rule == other.Failure!.Rule && one.Steps.Count > 0 && one.Steps[^1].Step.Act == other.Steps[^1].Step.Act;

    private static Step WithoutFault(Step step) => step with { Fault = Fault.None, Write = 0 };

    private async Task<bool> TryAsync(Step[] story)
    {
        if (runner.IsStuck || Clock.Real > _end || Clock.Passed > MaxSimulated || await runner.RunAsync(story) is var result && !EndsLike(result, _shortest))
        {
            return false;
        }

        _shortest = result;
        return true;
    }
}
