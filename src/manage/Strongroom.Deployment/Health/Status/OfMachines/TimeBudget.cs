using System.Collections.Concurrent;
using Strongroom.Deployment.Health.Findings;

namespace Strongroom.Deployment.Health.Status.OfMachines;

/// <summary>
/// The time limit for reading a deployment's status. Independent requests run in parallel, each with a deadline of
/// about three seconds. Requests that need an earlier answer get the remaining time. Like those deadlines, the budget
/// lasts longer on an overloaded machine.
/// </summary>
internal sealed class TimeBudget(CancellationToken over)
{
    // Enough for a part that does not hang, even if an earlier one has used up the budget.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(0.3);

    private readonly ConcurrentQueue<string> _late = new();

    public static TimeBudget Unlimited { get; } = new(CancellationToken.None);

    /// <summary>Names the checks that were left out.</summary>
    public Finding[] Findings =>
        _late.IsEmpty
            ? []
            : [new(FindingKind.CheckFailed, "time", $"there was no time to check {string.Join(", ", _late.Distinct())}", "`strongroom doctor` waits longer.")];

    /// <summary>Returns a part's result, or the fallback if the time is over first.</summary>
    /// <param name="name">The part's name in <see cref="Findings"/> if it is late. Null omits it.</param>
    public async Task<T> WaitOrFallBackAsync<T>(Task<T> part, T fallback, string? name = null)
    {
        // First wait for a short grace time, even if the budget is used up. Then wait until the budget ends.
        using var grace = new AnswerDeadline(Grace, CancellationToken.None);
        await ((Task)part).WaitAsync(grace.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ((Task)part).WaitAsync(over).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (part.IsCompleted)
        {
            return await part;
        }

        if (name is not null)
        {
            _late.Enqueue(name);
        }

        return fallback;
    }
}
