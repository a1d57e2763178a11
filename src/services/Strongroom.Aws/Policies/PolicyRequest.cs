using System.Collections.ObjectModel;
using System.Text;
using Strongroom.Files;

namespace Strongroom.Aws.Policies;

/// <summary>A request that policies decide on.</summary>
/// <param name="Action">For example cloudhsm:CreateCluster.</param>
/// <param name="Resource">An ARN, or * if the operation has no resource.</param>
/// <param name="Context">Values of the condition keys, see <see cref="ConditionKeys"/>. Names are compared without regard to case.</param>
public sealed record PolicyRequest(string Action, string Resource, IReadOnlyDictionary<string, string[]> Context)
{
    /// <summary>
    /// Values of the condition keys, normalised to the Unicode form in which policies are compared. Otherwise a tag that was typed on
    /// another machine could avoid a Deny for a name that looks the same.
    /// </summary>
    public IReadOnlyDictionary<string, string[]> Context => field ??= NormalizeUnicode(ExactContext);

    /// <summary>The values as the request has them. Keys that the action does not have in <see cref="PolicyAction"/> are left out.</summary>
    internal IReadOnlyDictionary<string, string[]> ExactContext { get; } =
        Context.Count > 0 && PolicyAction.All.TryGetValue(Action, out var action) && !Context.Keys.All(action.CanHave)
            ? Context.Where(entry => action.CanHave(entry.Key)).ToDictionary(StringComparer.OrdinalIgnoreCase)
            : Context;

    /// <summary>
    /// Also has kms:EncryptionAlgorithm in the other actions on a symmetric key, as before 0.5.0. Otherwise a stored Deny of other algorithms would lock
    /// the key's policy.
    /// </summary>
    internal IReadOnlyDictionary<string, string[]> ContextOfDenials =>
        field ??= ExactContext == UnfilteredContext ? Context : NormalizeUnicode(UnfilteredContext);

    private IReadOnlyDictionary<string, string[]> UnfilteredContext { get; } = Context;

    /// <summary>Returns a request for policies that have neither conditions nor variables.</summary>
    public static PolicyRequest WithoutValues(string action, string resource) => new(action, resource, ReadOnlyDictionary<string, string[]>.Empty);

    // Normalises the Unicode form of keys and values. Keys that become equal are merged.
    private static IReadOnlyDictionary<string, string[]> NormalizeUnicode(IReadOnlyDictionary<string, string[]> context)
    {
        var isAscii = true;
        foreach (var (key, values) in context)
        {
            isAscii &= Ascii.IsValid(key) && Array.TrueForAll(values, static value => Ascii.IsValid(value));
        }

        if (isAscii)
        {
            return context;
        }

        return context
            .GroupBy(entry => TypedText.Normalize(entry.Key), StringComparer.OrdinalIgnoreCase)
            .ToDictionary(sameKey => sameKey.Key, ValuesOf, StringComparer.OrdinalIgnoreCase);

        // OmittedFalse is a marker array that conditions compare by reference. So return it, not a copy.
        static string[] ValuesOf(IEnumerable<KeyValuePair<string, string[]>> sameKey) =>
            sameKey.First().Value == ConditionKeys.OmittedFalse
                ? ConditionKeys.OmittedFalse
                : [.. sameKey.SelectMany(entry => entry.Value).Select(TypedText.Normalize)];
    }
}
