namespace Strongroom.Deployment.Procedures.Reporting;

/// <summary>A message of a running operation for the person who started it. The caller decides whether and how to show it.</summary>
/// <param name="Count">For <see cref="ProgressKind.Counted"/>: how many of <paramref name="Total"/> items are finished.</param>
public readonly record struct ProgressReport(ProgressKind Kind, string Text, int Count = 0, int Total = 0)
{
    /// <summary>For callers that show no progress.</summary>
    public static IProgress<ProgressReport> Ignored { get; } = new Progress<ProgressReport>();
}
