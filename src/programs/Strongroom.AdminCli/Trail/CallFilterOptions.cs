using Strongroom.Aws.ApiModels;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Trail;

namespace Strongroom.AdminCli.Trail;

/// <summary>The options that select calls.</summary>
internal static class CallFilterOptions
{
    private static readonly Option<string> User = new("--user") { Description = "only calls of this user or role: a name or an ARN", HelpName = "USER" };
    private static readonly Option<string?> Key = new("--kms-key") { Description = "only calls with this key: an id, an ARN or an alias", HelpName = "KEY" };
    private static readonly Option<string?> Operation = new("--operation") { Description = "only this operation, such as Decrypt", HelpName = "OPERATION" };
    private static readonly Option<string?> Result = new("--result")
    {
        Description = "only this result: ok, or an error such as AccessDenied",
        HelpName = "RESULT",
    };
    private static readonly Option<string?> Request = new("--request-id") { Description = "only the call with this request id", HelpName = "ID" };
    private static readonly Option<bool> Failures = new("--failures") { Description = "only calls that were refused" };
    public static readonly Option<string?> Since = new("--since") { Description = $"from this time on: {TypedTime.Forms}", HelpName = "TIME" };
    public static readonly Option<string?> Until = new("--until") { Description = TypedTime.EndHelp, HelpName = "TIME" };

    public static Option[] WithoutTimes => [User, Key, Operation, Result, Request, Failures];

    public static Option[] All => [.. WithoutTimes, Since, Until];

    /// <exception cref="RefusalException">The value of an option is not valid.</exception>
    public static async Task<CallFilter> ReadAsync(ParseResult parsed, KeyAliases aliases, CancellationToken cancel)
    {
        var filter = new CallFilter
        {
            User = parsed.GetValue(User),
            Key = parsed.GetValue(Key) is { } name ? KeySelection.Parse(name) : null,
            Operation = parsed.GetValue(Operation)?.Replace("-", "", StringComparison.Ordinal),
            Result = parsed.GetValue(Result),
            Request = parsed.GetValue(Request),
            OnlyFailures = parsed.GetValue(Failures),
            Since = ReadTime(parsed, Since) ?? DateTimeOffset.MinValue,
            Until = ReadTime(parsed, Until) ?? DateTimeOffset.MaxValue,
        };

        if (filter.Since > filter.Until)
        {
            throw new RefusalException($"The period is empty: --since {parsed.GetValue(Since)} is after --until {parsed.GetValue(Until)}.");
        }

        static bool LooksLikeId(string text) => text.All(letter => char.IsAsciiHexDigit(letter) || letter == '-');
        if (parsed.GetValue(Key) is { Length: < CallFilter.ShortId } shortText && LooksLikeId(shortText))
        {
            Screen.Note($"A key is found only by at least {CallFilter.ShortId} characters of its id.");
        }

        if (filter.Key is not { } key || !KeySelection.IsAlias(key.Name))
        {
            return filter;
        }

        // Look up the alias's present key, because the alias may have been created before the trail begins.
        var matchingAliases = (await aliases.ReadAsync(cancel)).Where(alias => alias.Name == key.Name || alias.Arn == key.Name);
        return filter with { Key = key with { KeysOfAlias = [.. matchingAliases.Select(alias => alias.KeyArn)] } };
    }

    /// <summary>If the filter's key is an alias, adds every key that the trail shows for this alias.</summary>
    public static CallFilter WithAliasHistory(CallFilter filter, Func<TrailSearch, IEnumerable<string>> searchTrail)
    {
        if (filter.Key is null || !KeySelection.IsAlias(filter.Key.Name))
        {
            return filter;
        }

        var key = filter.Key.WithHistory(searchTrail);
        if (key.KeysOfAlias.Count == 0)
        {
            Answer.Lacks($"The key of {key.Name} was not found, so only calls that name this alias are shown. To see all calls, give the key's id.");
        }
        else if (key.KeysOfAlias.Count > 1)
        {
            Screen.Warning($"{key.Name} has named several keys. The calls of all of them are shown: {string.Join(", ", key.KeysOfAlias)}");
        }

        return filter with
        {
            Key = key,
        };
    }

    /// <summary>After an empty search by a key id, warns if no call in the whole trail names that key.</summary>
    public static void WarnOfUnknownKey(CallFilter filter, Func<TrailSearch, IEnumerable<string>> searchTrail)
    {
        bool IsInTrail(KeySelection wanted) => searchTrail(new CallFilter { Key = wanted }.ToSearch()).Any();
        if (filter.Key is { } key && !KeySelection.IsAlias(key.Name) && !IsInTrail(key))
        {
            Screen.Warning($"No call in the trail names the key {key.Name}. Check the id. For an alias with this name, write {LoggedCall.AliasPrefix}NAME.");
        }
    }

    /// <summary>After a search without results, warns if --operation is unknown, and suggests a similar name.</summary>
    public static void WarnOfMisspelling(CallFilter filter)
    {
        string[] operations =
        [
            .. ServiceModel.Kms.Operations.Keys,
            .. ServiceModel.CloudHsm.Operations.Keys,
            .. Kmip.Operations.EventNames,
            "DeleteKmipObject",
        ];
        if (filter.Operation is { } operation && !operations.Contains(operation, StringComparer.OrdinalIgnoreCase))
        {
            var suggestion = Spelling.Nearest(operation, operations) is { } nearest ? $" Did you mean {nearest}?" : "";
            Screen.Warning($"No call has the operation {operation}.{suggestion}");
        }
    }

    public static DateTimeOffset? ReadTime(ParseResult parsed, Option<string?> option)
    {
        if (parsed.GetValue(option) is not { } text)
        {
            return null;
        }

        var now = TimeProvider.System.GetUtcNow();
        var time = option == Until ? TypedTime.ParseEnd(text, now) : TypedTime.Parse(text, now);
        return time ?? throw new RefusalException($"{option.Name}: {text} is not a time.", $"Write {TypedTime.Forms}.");
    }
}
