using System.Collections.Frozen;
using Strongroom.Hsm.Mechanisms;

namespace Strongroom.Hsm.Authorization;

internal static partial class UseRules
{
    private static readonly FrozenDictionary<Use, UseRule> ByUse = Rows.ToFrozenDictionary(rule => rule.Use);

    /// <summary>Returns the rule for a use, or null if the use is unknown.</summary>
    public static UseRule? Of(Use use) => ByUse.GetValueOrDefault(use);
}
