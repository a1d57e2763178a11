using Strongroom.Audit;
using Strongroom.Trail;

namespace Strongroom.Deployment.Servers.Trail.Reading;

/// <summary>Decides whether a call is about a key. Commands and the console use it, so that each name of a key finds the same calls.</summary>
/// <param name="Name">A key or KMIP object, by id, beginning of the id, ARN, alias or ARN of an alias.</param>
public sealed record KeySelection(string Name)
{
    private static readonly string[] AliasChanges = ["CreateAlias", "UpdateAlias", "DeleteAlias"];

    /// <summary>The ids or ARNs of the keys that the alias names or has named. All their calls count, because old ciphertexts still need an old key.</summary>
    public IReadOnlyList<string> KeysOfAlias { get; init; } = [];

    /// <summary>The account of an alias that is not given as an ARN. Null means every account.</summary>
    public string? Account { get; init; }

    /// <summary>Each call has one of these terms. The index lacks the parameters of changes of aliases, so it finds those by their operation.</summary>
    public ulong[] Terms => [.. KeysOfAlias.Append(Name).Concat(AliasChanges).Select(TrailTerms.Of)];

    /// <summary>Whether a text is a whole alias or its ARN.</summary>
    public static bool IsAlias(string text) => LoggedCall.ResourceOf(text).StartsWith(LoggedCall.AliasPrefix, StringComparison.Ordinal) && text[^1] != '/';

    /// <summary>Returns the alias that a text may stand for, because people leave out its prefix.</summary>
    public static string AsAlias(string text) => IsAlias(text) ? text : LoggedCall.AliasPrefix + text;

    /// <summary>Parses a key's name as a person types it: an ARN, an id or the beginning of an id. Any other text is
    /// an alias, so the prefix "alias/" is optional.</summary>
    public static KeySelection Parse(string text)
    {
        var digits = text.StartsWith("mrk-", StringComparison.Ordinal) ? text[4..] : text;
        var isId = text.Length >= CallFilter.ShortId && digits.All(letter => char.IsAsciiHexDigit(letter) || letter == '-');
        var isArn = text.Contains(':', StringComparison.Ordinal) || text.StartsWith("key/", StringComparison.Ordinal);
        return new(isId || isArn || text.Length == 0 ? text : AsAlias(text));
    }

    /// <summary>Whether the call is about this key. The encryption context is ignored, as callers choose it.</summary>
    public bool Matches(LoggedCall call)
    {
        var namesInCall = call.Keys.Append(call.NamedKey).Concat(call.OtherNames).Where(named => named.Length > 0);
        var wantedNames = KeysOfAlias.Append(Name);
        return namesInCall.Any(named => wantedNames.Any(wanted => NamesSameKey(wanted, named, call)));
    }

    /// <summary>Adds every key that the trail shows as a target of the alias. Searches the whole trail, because the
    /// alias may have been set before the searched period.</summary>
    /// <param name="read">Returns the events of all machines that match a search.</param>
    public KeySelection WithHistory(Func<TrailSearch, IEnumerable<string>> read)
    {
        if (!IsAlias(Name))
        {
            return this;
        }

        var alias = LoggedCall.ResourceOf(Name);
        bool NamesAlias(string line) => line.Contains(alias, StringComparison.Ordinal);
        ulong[] operations = [.. AliasChanges.Select(TrailTerms.Of)];
        var changes = new TrailSearch(NamesAlias) { NeedsOnlyChanges = true, Terms = [operations] };
        var calls = read(changes).Select(LoggedCall.TryParse).OfType<LoggedCall>();
        return calls.Aggregate(this, (selection, call) => selection.WithKeysOf(call));
    }

    /// <summary>Returns the gaps that can hide a change of the alias, whichever period is searched.</summary>
    public IEnumerable<LogGap> GapsInHistory(DeploymentLogs logs)
    {
        LogGap[] all = IsAlias(Name) ? logs.GapsIn(DateTimeOffset.MinValue, DateTimeOffset.MaxValue) : [];
        return all.Where(gap => gap.Cause is GapCause.Unreachable or GapCause.Damaged or GapCause.Deleted or GapCause.Lost);
    }

    /// <summary>Adds the keys of a call that has changed or used the alias. The event of UpdateAlias has both the new and the old key.</summary>
    public KeySelection WithKeysOf(LoggedCall call)
    {
        if (!IsAlias(Name) || call.Error.Length > 0)
        {
            return this;
        }

        var isChange = AliasChanges.Contains(call.Operation) && call.OtherNames.Any(named => NamesSameKey(Name, named, call));
        var isUse = call.Keys.Count == 1 && NamesSameKey(Name, call.NamedKey, call);
        return isChange || isUse ? this with { KeysOfAlias = [.. KeysOfAlias.Union(call.Keys)] } : this;
    }

    private static (string? Region, string? Account)? PlaceOf(string name) =>
        name.Split(':', 6) is ["arn", _, _, var region, var account, _] ? (region, account) : null;

    private bool NamesSameKey(string wanted, string named, LoggedCall call)
    {
        if (IsAlias(wanted) != IsAlias(named))
        {
            return false;
        }

        // A null region or account matches any.
        var defaultAccount = IsAlias(wanted) ? Account : null;
        var (region, account) = PlaceOf(wanted) ?? (null, defaultAccount);
        var namedPlace = PlaceOf(named) ?? (call.Region, call.Account);
        if ((region is not null && region != namedPlace.Region) || (account is not null && account != namedPlace.Account))
        {
            return false;
        }

        var resource = LoggedCall.ResourceOf(wanted);
        var isExact = resource == LoggedCall.ResourceOf(named) || resource == $"key/{named}";
        var canBeIdPrefix = !IsAlias(wanted) && wanted.Length >= CallFilter.ShortId;
        var id = LoggedCall.IdIn(named);
        return isExact || (canBeIdPrefix && id.StartsWith(wanted, StringComparison.OrdinalIgnoreCase));
    }
}
