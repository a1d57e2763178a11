namespace Strongroom.Deployment.Setup.Apply;

/// <summary>One step of <c>strongroom apply</c>.</summary>
public sealed record PlannedStep(string Text, Func<CancellationToken, Task> RunAsync);
