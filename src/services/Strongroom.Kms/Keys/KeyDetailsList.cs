using Strongroom.Aws.Policies;
using Strongroom.Kms.Access;
using Strongroom.Kms.BackgroundWork;

namespace Strongroom.Kms.Keys;

/// <summary>
/// ListKeyDetails, which AWS does not have: a page of the account's keys with their details, filtered on the server. Keys with an alias come first.
/// Without SortBy, it reads only the keys of the page. With SortBy, it reads all keys, counts the matches, and begins the page at Offset.
/// WithRegions adds the regions in which the account has keys.
/// </summary>
internal sealed class KeyDetailsList(KmsState state, KeyAccess access, LastUses uses)
{
    private const int DefaultLimit = 50;
    private const int BatchSize = 1000;
    private const string AliasPrefix = "alias/";
    private const string IdPrefix = "key/";

    public Task<JsonObject> ListAsync(AwsCall call, CancellationToken cancel)
    {
        // In the console, listing one's usable keys needs no Allow for ListKeys, but a Deny applies.
        // Other callers need the Allow, so that a stolen access key can't find the keys that it can use.
        var visible = new VisibleKeyDetails(call, state, access, uses);
        var findsUsableInConsole = visible.OnlyUsable && call.Rights.Origin is { IsConsole: true };
        var isExempt = findsUsableInConsole && call.Rights.Decide("kms:ListKeys", "*") != Decision.Denied;
        if (!isExempt)
        {
            call.Rights.Require("kms:ListKeys", "*");
        }

        var sortColumn = call.Input.OptionalText("SortBy");
        var limit = call.Input.Number("Limit") ?? DefaultLimit;
        string[] forbidden = sortColumn is null ? ["Offset", "Descending"] : ["NextToken", "WithRegions"];
        if (Array.Exists(forbidden, call.Input.ContainsKey))
        {
            throw KmsErrors.Invalid("Offset and Descending need SortBy. NextToken and WithRegions can't be combined with SortBy.");
        }

        var filter = new KeyDetailsFilter(state, call.Input.OptionalText("Text") ?? "", call.Input.OptionalText("KeyState"));
        var shortList = filter.FindFewMatches(call.Region, call.Caller.AccountId); // Null if all keys must be scanned.
        if (sortColumn is not null)
        {
            var all = shortList ?? state.IndexOf(call.Region, call.Caller.AccountId).Keys.Copy().Select(state.WithoutExpired);
            var matches = all.Where(key => visible.Matches(filter, key)).ToArray();
            var page = visible.Sort(matches, sortColumn, call.Input.Flag("Descending")).Skip(call.Input.Number("Offset") ?? 0).Take(limit);
            return Task.FromResult(new JsonObject { ["Keys"] = Members.Array(page.Select(visible.Show)), ["Count"] = matches.Length });
        }

        var keys = shortList is null
            ? ListAfterMarker(call, ReadMarker(call), visible.SeesAliases, cancel)
            : SortAfterMarker(shortList, ReadMarker(call), visible);
        var entries = keys.Where(entry => visible.Matches(filter, entry.Key)).Take(limit + 1).ToArray();
        var answer = new JsonObject
        {
            ["Keys"] = Members.Array(entries.Take(limit).Select(entry => visible.Show(entry.Key))),
            ["NextToken"] = entries.Length > limit ? entries[limit - 1].Marker : null,
            ["Regions"] = call.Input.Flag("WithRegions") ? Members.TextArray(state.RegionsOf(call.Caller.AccountId)) : null,
        };
        return Task.FromResult(Members.Compact(answer));
    }

    private static string ReadMarker(AwsCall call)
    {
        var marker = call.Input.OptionalText("NextToken") ?? AliasPrefix;
        return marker.StartsWith(IdPrefix, StringComparison.Ordinal) || marker.StartsWith(AliasPrefix, StringComparison.Ordinal)
            ? marker
            : throw new AwsException("InvalidMarkerException", "NextToken is not from ListKeyDetails.");
    }

    private static IEnumerable<string> EnumerateAfter(OrderedNames names, string after, CancellationToken cancel)
    {
        for (var batch = names.Next(after, BatchSize); batch.Length > 0; batch = names.Next(batch[^1], BatchSize))
        {
            cancel.ThrowIfCancellationRequested();
            foreach (var name in batch)
            {
                yield return name;
            }
        }
    }

    // Returns the keys after a marker. As in the unfiltered list, keys with an alias come first: "alias/" < "key/".
    private static IEnumerable<(string Marker, KnownKey Key)> SortAfterMarker(KnownKey[] keys, string after, VisibleKeyDetails visible) =>
        keys.Select(key => (Marker: visible.NameOf(key), Key: key))
            .Where(entry => string.CompareOrdinal(entry.Marker, after) > 0)
            .OrderBy(entry => entry.Marker, StringComparer.Ordinal);

    // Lists each key once: first those with an alias, by their first alias, and then the others by id.
    private IEnumerable<(string Marker, KnownKey Key)> ListAfterMarker(AwsCall call, string marker, bool seesAliases, CancellationToken cancel)
    {
        var region = call.Region;
        var account = call.Caller.AccountId;
        var isAfterAliases = marker.StartsWith(IdPrefix, StringComparison.Ordinal);
        var aliasNames = seesAliases && !isAfterAliases ? EnumerateAfter(state.AliasesOf(region, account), marker, cancel) : [];
        foreach (var name in aliasNames)
        {
            var key = state.Alias(region, account, name) is { } alias ? state.Key(new(region, alias.Key)) : null;
            if (key is not null && state.AliasesOf(key.Record.Name).Min == name)
            {
                yield return (name, key);
            }
        }

        var lastId = isAfterAliases ? marker[IdPrefix.Length..] : "";
        foreach (var id in EnumerateAfter(state.KeysOf(region, account), lastId, cancel))
        {
            if (state.Key(new KeyName(region, id)) is { } key && (!seesAliases || state.AliasesOf(key.Record.Name).IsEmpty))
            {
                yield return (IdPrefix + id, key);
            }
        }
    }
}
