namespace Strongroom.Simulation.Rules;

/// <summary>The deployment has broken a rule of docs/internals/simulation.md.</summary>
internal sealed class BrokenRuleException(string rule, string detail) : Exception($"{rule}: {detail}")
{
    /// <summary>The same in every run that finds this defect, so it contains no names or dates.</summary>
    public string Rule => rule;

    public static void ThrowIf(bool isBroken, string rule, string detail)
    {
        if (isBroken)
        {
            throw new BrokenRuleException(rule, detail);
        }
    }
}
