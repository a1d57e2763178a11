namespace Strongroom.Simulation.Stories;

/// <param name="Steps">The steps that have run, each with its description.</param>
/// <param name="Failure">Null if all rules have held.</param>
/// <param name="Details">The last lines of the transcript after a failure; otherwise the sizes at the end.</param>
internal sealed record StoryResult(IReadOnlyList<(Step Step, string Text)> Steps, BrokenRuleException? Failure, string Details)
{
    public IEnumerable<string> Lines => Steps.Select(step => $"{step.Step, -40} # {step.Text}");
}
