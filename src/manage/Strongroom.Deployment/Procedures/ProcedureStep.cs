namespace Strongroom.Deployment.Procedures;

/// <summary>One step of a <see cref="Procedure"/>. After an interruption it runs again, unless it says that it is done.</summary>
/// <param name="Name">Completes "The next step is to".</param>
/// <param name="Id">Identifies the step in the journal, so it must never change. Null if the journal can't record the step.</param>
public sealed record ProcedureStep(StepKind Kind, string Name, Func<CancellationToken, Task> Run, string? Id)
{
    /// <summary>Asks the HSMs, the store or the files, and not the journal, because a crash can come between a step and its record.</summary>
    public Func<CancellationToken, Task<bool>>? IsDone { get; init; }

    /// <summary>False for a step that waits for people or for other machines, so that it blocks no other command.</summary>
    public bool NeedsLock { get; private init; } = true;

    /// <summary>Describes the result of a long step. The runner then shows the step while it runs, and its duration.</summary>
    public Func<string>? Result { get; init; }

    public static ProcedureStep Check(string name, Func<CancellationToken, Task> run, string? id = null) => new(StepKind.Check, name, run, id);

    public static ProcedureStep Check(string name, Action run, string? id = null) => Check(name, AsTask(run), id);

    public static ProcedureStep Ensure(string name, Func<CancellationToken, Task> run, string? id = null) => new(StepKind.Ensure, name, run, id);

    public static ProcedureStep Ensure(string name, Action run, string? id = null) => Ensure(name, AsTask(run), id);

    public static ProcedureStep Prepare(string name, Func<CancellationToken, Task> run, string? id = null) => new(StepKind.Prepare, name, run, id);

    public static ProcedureStep Prepare(string name, Action run, string? id = null) => Prepare(name, AsTask(run), id);

    public static ProcedureStep Change(string name, Func<CancellationToken, Task> run, string? id = null) => new(StepKind.Change, name, run, id);

    public static ProcedureStep Change(string name, Action run, string? id = null) => Change(name, AsTask(run), id);

    public ProcedureStep Unless(Func<CancellationToken, Task<bool>> isDone) => this with { IsDone = isDone };

    public ProcedureStep Unless(Func<bool> isDone) => Unless(_ => Task.FromResult(isDone()));

    public ProcedureStep WithoutLock() => this with { NeedsLock = false };

    public ProcedureStep Reporting(Func<string> result) => this with { Result = result };

    private static Func<CancellationToken, Task> AsTask(Action run) =>
        _ =>
        {
            run();
            return Task.CompletedTask;
        };
}
