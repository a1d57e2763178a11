using Strongroom.Aws.Policies;
using Strongroom.Kms.Access;
using Strongroom.Kms.BackgroundWork;
using Strongroom.Kms.Tags;

namespace Strongroom.Kms.Keys;

/// <summary>Filters, sorts and shows keys for ListKeyDetails, revealing no more than AWS's operations would.</summary>
internal sealed class VisibleKeyDetails(AwsCall call, KmsState state, KeyAccess access, LastUses uses)
{
    private static readonly ILookup<string?, string> OperationsByUsage = (
        (string[])["Encrypt", "GenerateDataKey", "Decrypt", "Sign", "Verify", "GenerateMac", "VerifyMac", "DeriveSharedSecret", "Encapsulate", "Decapsulate"]
    ).ToLookup(operation => OperationRule.Of(operation).Usage);

    public bool SeesAliases { get; } = call.Rights.Decide("kms:ListAliases", "*") == Decision.Allowed;

    public bool OnlyUsable { get; } = call.Input.Flag(nameof(OnlyUsable));

    public bool Matches(KeyDetailsFilter filter, KnownKey key)
    {
        var filtersByState = call.Input.ContainsKey("KeyState");
        var passesStateFilter = !filtersByState || (filter.HasState(key.Record) && CallerMay("DescribeKey", key));
        return passesStateFilter && HasText(filter, key) && (!OnlyUsable || IsUsable());

        bool IsUsable() => state.StateOf(key.Record) == KeyState.Enabled && PermittedOperations(key).Any();
    }

    /// <summary>Returns the first alias, or else key/ID. So keys with an alias are sorted first.</summary>
    public string NameOf(KnownKey key) => (SeesAliases ? state.AliasesOf(key.Record.Name).Min : null) ?? "key/" + key.Record.Id;

    /// <summary>Sorts by a column. A value that the caller may not read is sorted like a missing one.</summary>
    public IEnumerable<KnownKey> Sort(IEnumerable<KnownKey> keys, string column, bool isDescending)
    {
        return column switch
        {
            "State" => SortBy(key => CallerMay("DescribeKey", key) ? state.StateOf(key.Record).ToString() : null, StringComparer.Ordinal),
            "Type" => SortBy(key => CallerMay("DescribeKey", key) ? key.Record.Usage + key.Record.Spec : null, StringComparer.Ordinal),
            "LastUsed" => SortBy(key => uses.FindLastUse(state, key.Record.Name) is { } use && CallerMay("GetKeyLastUsage", key) ? use.Time : default),
            "Rotation" => SortBy(key => key.Record.RotationDays is { } days && CallerMay("GetKeyRotationStatus", key) ? days : 0),
            _ => SortBy(NameOf, StringComparer.OrdinalIgnoreCase),
        };

        IEnumerable<KnownKey> SortBy<T>(Func<KnownKey, T> value, IComparer<T>? order = null) =>
            (isDescending ? keys.OrderByDescending(value, order) : keys.OrderBy(value, order)).ThenBy(NameOf, StringComparer.Ordinal);
    }

    public JsonObject Show(KnownKey key) =>
        Members.Compact(
            new JsonObject
            {
                ["KeyId"] = key.Record.Id,
                ["Aliases"] = SeesAliases ? Members.TextArray(state.AliasesOf(key.Record.Name)) : null,
                ["KeyMetadata"] = CallerMay("DescribeKey", key) ? KeyDocument.Of(key.Record, state) : null,
                ["Tags"] = CallerMay("ListResourceTags", key) ? Members.Array(key.Record.Tags.Select(TagRules.ToJson)) : null,
                ["RotationDays"] = CallerMay("GetKeyRotationStatus", key) ? key.Record.RotationDays ?? 0 : null,
                ["LastRotationDate"] = LastRotationOf(key.Record) is { } rotated && CallerMay("ListKeyRotations", key) ? Members.Seconds(rotated) : null,
                ["KeyLastUsage"] = CallerMay("GetKeyLastUsage", key) ? ShowLastUse(key) : null,

                // The spec needs no DescribeKey here, because the caller would learn it by using the key.
                ["Operations"] = OnlyUsable ? Members.TextArray(PermittedOperations(key)) : null,
                ["KeySpec"] = OnlyUsable ? key.Record.Spec : null,
            }
        );

    private JsonObject ShowLastUse(KnownKey key) =>
        Members.Compact(new JsonObject { ["Timestamp"] = uses.FindLastUse(state, key.Record.Name) is { } use ? Members.Seconds(use.Time) : null });

    private static DateTimeOffset? LastRotationOf(KeyRecord key) => key.Materials.Max(material => material.Rotated);

    private bool HasText(KeyDetailsFilter filter, KnownKey key) =>
        filter.IsTextIn(key.Record.Id)
        || (SeesAliases && state.AliasesOf(key.Record.Name) is { Count: > 0 } aliases && aliases.Any(filter.IsTextIn))
        || (filter.IsTextIn(key.Record.Description) && CallerMay("DescribeKey", key))
        || (filter.IsInTags(key.Record) && CallerMay("ListResourceTags", key));

    // Returns the operations that the caller may use. Ignores the caller's IP address: its programs may run elsewhere.
    private IEnumerable<string> PermittedOperations(KnownKey key) =>
        OperationsByUsage[key.Record.Usage]
            .Where(operation => operation != "GenerateDataKey" || key.Record.Spec == KeyKinds.Symmetric)
            .Where(operation => access.Forecast(call, operation, key, Known.All & ~Known.Origin) is null);

    private bool CallerMay(string operation, KnownKey key) => access.Allows(call, operation, key);
}
