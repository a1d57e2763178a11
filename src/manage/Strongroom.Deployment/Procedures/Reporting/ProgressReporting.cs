namespace Strongroom.Deployment.Procedures.Reporting;

/// <summary>Reports each <see cref="ProgressKind"/>.</summary>
public static class ProgressReporting
{
    public static void Line(this IProgress<ProgressReport> progress, string text = "") => progress.Report(new(ProgressKind.Line, text));

    public static void Heading(this IProgress<ProgressReport> progress, string text) => progress.Report(new(ProgressKind.Heading, text));

    public static void Command(this IProgress<ProgressReport> progress, string text) => progress.Report(new(ProgressKind.Command, text));

    public static void Done(this IProgress<ProgressReport> progress, string text) => progress.Report(new(ProgressKind.Done, text));

    public static void Note(this IProgress<ProgressReport> progress, string text) => progress.Report(new(ProgressKind.Note, text));

    public static void Warning(this IProgress<ProgressReport> progress, string text) => progress.Report(new(ProgressKind.Warning, text));

    public static void Working(this IProgress<ProgressReport> progress, string text) => progress.Report(new(ProgressKind.Working, text));

    public static void Step(this IProgress<ProgressReport> progress, string result, TimeSpan duration) =>
        progress.Report(new(ProgressKind.StepEnded, $"{result} ({duration.TotalSeconds:0.0} s)"));

    /// <summary>Runs one step of a longer operation, and reports its start and its end. Steps can't be nested.</summary>
    /// <param name="done">Describes a success. Returns null if the step has not reached its purpose.</param>
    public static async Task<T> StepAsync<T>(
        this IProgress<ProgressReport> progress,
        TimeProvider time,
        string doing,
        Func<Task<T>> work,
        Func<T, string?> done
    )
    {
        var began = time.GetTimestamp();
        string? successText = null;
        progress.Report(new(ProgressKind.StepBegan, doing));
        try
        {
            var result = await work();
            successText = done(result);
            return result;
        }
        finally
        {
            if (successText is null)
            {
                progress.Report(new(ProgressKind.StepEnded, ""));
            }
            else
            {
                progress.Step(successText, time.GetElapsedTime(began));
            }
        }
    }
}
