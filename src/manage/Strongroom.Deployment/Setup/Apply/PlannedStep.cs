namespace Strongroom.Deployment.Setup.Apply;

/// <summary>One step of <c>strongroom apply</c>.</summary>
/// <param name="Text">What the step does, in words for the user.</param>
public sealed record PlannedStep(string Text, Func<CancellationToken, Task> RunAsync);
