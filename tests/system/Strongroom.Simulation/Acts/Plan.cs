using Strongroom.Audit;

namespace Strongroom.Simulation.Acts;

/// <summary>An act that is ready to run, and its meaning for the model.</summary>
/// <param name="RunAsync">Returns only if the act was acknowledged.</param>
internal sealed record Plan(string Text, Func<CancellationToken, Task> RunAsync)
{
    /// <summary>True after the acknowledgement, and possible from the start. Without a change, the act must succeed when it is repeated after a fault.</summary>
    public (string Subject, string State)? Change { get; init; }

    /// <summary>If set, the checks need not wait until all HSMs know of the act.</summary>
    public bool ChangesNothing { get; init; }

    public AuditOperation? Logs { get; init; }

    /// <summary>What happens once, before the act and its fault.</summary>
    public Func<Task>? BeforeAsync { get; init; }

    /// <summary>Whether the cluster must have a new key afterwards.</summary>
    public bool BeginsEpoch { get; init; }

    public Action? Acknowledged { get; init; }

    /// <summary>Checks the result of an acknowledged act, when the deployment is healthy again.</summary>
    public Func<Task>? CheckAsync { get; init; }

    /// <summary>Whether the manual allows that the act fails and that only a backup helps.</summary>
    public bool MayNeedRestore { get; init; }

    /// <summary>Plans something that happens to the deployment.</summary>
    public static Plan Event(string text, Func<Task> happen) => new(text, _ => Task.CompletedTask) { BeforeAsync = happen };
}
