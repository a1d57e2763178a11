namespace Strongroom.Deployment.Reporting;

/// <summary>A message of a running operation for the person who started it. The caller decides whether and how to show it.</summary>
public readonly record struct ProgressReport(ProgressKind Kind, string Text)
{
    /// <summary>For callers that show no progress.</summary>
    public static IProgress<ProgressReport> Ignored { get; } = new Progress<ProgressReport>();
}
