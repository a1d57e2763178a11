using Xunit.v3;

namespace Strongroom.Tests;

/// <summary>Marks tests that only <c>./test system</c> runs. <c>dotnet test</c> and IDEs skip them, and show what they need.</summary>
/// <param name="needs">A constant of <see cref="Needs"/>, or other words that complete the sentence "This test needs".</param>
[AttributeUsage(AttributeTargets.Assembly | AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class SystemTestAttribute(string needs) : Attribute, ITraitAttribute
{
    public const string Trait = "Needs";

    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new(Trait, needs)];
}
