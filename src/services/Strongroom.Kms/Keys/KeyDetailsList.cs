using Strongroom.Aws.Policies;
using Strongroom.Kms.Access;
using Strongroom.Kms.Work;

namespace Strongroom.Kms.Keys;

/// <summary>
/// ListKeyDetails, which AWS does not have: a page of the account's keys with their details, filtered on the server. Keys with an alias come first.
/// It needs kms:ListKeys, and shows and searches only what the caller could also get with ListAliases, DescribeKey, GetKeyLastUsage,
/// ListKeyRotations and ListResourceTags.
/// </summary>
internal sealed class KeyDetailsList(KmsState kmsState, KeyAccess access, LastUses uses)
{
    private const int DefaultLimit = 50,
        Batch = 1000;
    private const string AliasPrefix = "alias/",
        IdPrefix = "key/";

    public Task<JsonObject> ListAsync(AwsCall call, CancellationToken cancel)
    {
        call.Rights.Require("kms:ListKeys", "*");
        var seesAliases = call.Rights.Decide("kms:ListAliases", "*") == Decision.Allowed;
        var (text, state) = (call.Input.OptionalText("Text") ?? "", call.Input.OptionalText("KeyState"));
        var limit = call.Input.Number("Limit") ?? DefaultLimit;
        var marker = MarkerOf(call);
        var search = new KeyDetailsFilter(kmsState, text, state);
        var keys = search.FewMatches(call.Region, call.Caller.AccountId) is { } few
            ? Sort(few, marker, seesAliases)
            : InOrder(call, marker, seesAliases, cancel);
        var found = keys.Where(one => Matches(one.Key)).Take(limit + 1).ToArray();
        return Task.FromResult(
            Members.Compact(
                new JsonObject
                {
                    ["Keys"] = Members.Array(found.Take(limit).Select(one => Show(call, one.Key, seesAliases))),
                    ["NextToken"] = found.Length > limit ? found[limit - 1].Marker : null,
                }
            )
        );

        bool Matches(KnownKey key) =>
            (state is null || (search.HasState(key.Record) && May(call, "DescribeKey", key)))
            && (
                search.IsIn(key.Record.Id)
                || (seesAliases && kmsState.AliasesOf(key.Record.Name) is { Count: > 0 } aliases && aliases.Any(search.IsIn))
                || (search.IsIn(key.Record.Description) && May(call, "DescribeKey", key))
                || (search.IsInTags(key.Record) && May(call, "ListResourceTags", key))
            );
    }

    private static string MarkerOf(AwsCall call) =>
        (call.Input.OptionalText("NextToken") ?? AliasPrefix) is var marker
        && (marker.StartsWith(IdPrefix, StringComparison.Ordinal) || marker.StartsWith(AliasPrefix, StringComparison.Ordinal))
            ? marker
            : throw new AwsException("InvalidMarkerException", "NextToken is not from ListKeyDetails.");

    private static IEnumerable<string> After(OrderedNames names, string after, CancellationToken cancel)
    {
        for (; names.Next(after, Batch) is [.., var last] batch; after = last)
        {
            cancel.ThrowIfCancellationRequested();
            foreach (var name in batch)
            {
                yield return name;
            }
        }
    }

    // The order is that of InOrder, because "alias/" sorts before "key/".
    private IEnumerable<(string Marker, KnownKey Key)> Sort(KnownKey[] keys, string after, bool seesAliases) =>
        keys.Select(key => (Marker: (seesAliases ? kmsState.AliasesOf(key.Record.Name).Min : null) ?? IdPrefix + key.Record.Id, Key: key))
            .Where(one => string.CompareOrdinal(one.Marker, after) > 0)
            .OrderBy(one => one.Marker, StringComparer.Ordinal);

    private IEnumerable<(string Marker, KnownKey Key)> InOrder(AwsCall call, string marker, bool seesAliases, CancellationToken cancel)
    {
        var (state, region, account) = (kmsState, call.Region, call.Caller.AccountId);
        var isAfterAliases = marker.StartsWith(IdPrefix, StringComparison.Ordinal);
        foreach (var name in seesAliases && !isAfterAliases ? After(state.AliasesOf(region, account), marker, cancel) : [])
        {
            if (
                state.Alias(region, account, name) is { } alias
                && state.Key(new KeyName(region, alias.Key)) is { } key
                && state.AliasesOf(key.Record.Name).Min == name
            )
            {
                yield return (name, key);
            }
        }

        foreach (var id in After(state.KeysOf(region, account), isAfterAliases ? marker[IdPrefix.Length..] : "", cancel))
        {
            if (state.Key(new KeyName(region, id)) is { } key && (!seesAliases || state.AliasesOf(key.Record.Name).IsEmpty))
            {
                yield return (IdPrefix + id, key);
            }
        }
    }

    private JsonObject Show(AwsCall call, KnownKey key, bool seesAliases) =>
        Members.Compact(
            new JsonObject
            {
                ["KeyId"] = key.Record.Id,
                ["Aliases"] = seesAliases ? Members.Array(kmsState.AliasesOf(key.Record.Name).Select(name => (JsonNode)name)) : null,
                ["KeyMetadata"] = May(call, "DescribeKey", key) ? KeyDocument.Of(key.Record, kmsState) : null,
                ["LastRotationDate"] =
                    key.Record.Materials.Max(material => material.Rotated) is { } rotated && May(call, "ListKeyRotations", key)
                        ? Members.Seconds(rotated)
                        : null,
                ["KeyLastUsage"] = May(call, "GetKeyLastUsage", key)
                    ? Members.Compact(new JsonObject { ["Timestamp"] = uses.Of(kmsState, key.Record.Name) is { } use ? Members.Seconds(use.Time) : null })
                    : null,
            }
        );

    private bool May(AwsCall call, string operation, KnownKey key) => access.Allows(call, operation, key);
}
