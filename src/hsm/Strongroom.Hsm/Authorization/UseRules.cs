using System.Collections.Frozen;
using Strongroom.Hsm.Mechanisms;

namespace Strongroom.Hsm.Authorization;

internal static partial class UseRules
{
    private static readonly FrozenDictionary<Use, UseRule> ByUse = Rows.ToFrozenDictionary(rule => rule.Use);

    public static UseRule? Of(Use use) => ByUse.GetValueOrDefault(use);
}
