using Strongroom.AuditClient;
using Strongroom.CloudHsmCli.Attributes;
using Strongroom.Files;
using KeyPage = (long Total, System.Collections.Generic.IReadOnlyList<Strongroom.Wire.WireFoundKey> Keys);

namespace Strongroom.CloudHsmCli.Keys;

/// <summary>
/// Selects the keys for a command: one key by its reference (key-reference=0x…, or decimal), or all keys that have all given attributes
/// (attr.NAME=VALUE). The HSM searches. It finds the user's own keys, keys shared with the user, and public keys.
/// </summary>
internal sealed class KeyFilter(ulong? handle, WireQueryTerm[] query)
{
    private const string ReferencePrefix = "key-reference=";
    private const string AttributePrefix = "attr.";

    /// <summary>Selects all keys that the user can see.</summary>
    public static KeyFilter Everything { get; } = new(handle: null, []);

    public static KeyFilter Where(QueryBuilder query) => new(handle: null, query.ToArray());

    public static KeyFilter Parse(IReadOnlyList<string> terms)
    {
        if (terms.FirstOrDefault(term => term.StartsWith(ReferencePrefix, StringComparison.Ordinal)) is { } reference)
        {
            return terms.Count == 1
                ? new KeyFilter(ParseReference(reference[ReferencePrefix.Length..]), [])
                : throw new CommandRefusedException("A filter is either one key-reference or attributes, not both");
        }

        var query = new QueryBuilder();
        var conditions = AttributeList.Split(terms.Select(StripAttributePrefix));
        foreach (var (index, (attribute, value)) in conditions.Index())
        {
            query.Equal(attribute, value);
            if (index > 0)
            {
                query.And(); // reverse Polish notation: joins this condition with the earlier ones
            }
        }

        return new KeyFilter(handle: null, query.ToArray());
    }

    /// <summary>Returns the keys that match, with the user's own keys first.</summary>
    /// <param name="types">The attributes to read from each key.</param>
    public async Task<KeyPage> FindAsync(HsmSession session, int skip, int count, ulong[] types, CancellationToken cancel)
    {
        var found = handle is { } reference
            ? await FindReferenceAsync(session, reference, skip, count, types, cancel)
            : await SearchAsync(session, skip, count, types, cancel);
        if (!await session.IsLoggedInAsync(cancel)) // Without a login, a search silently finds only public keys.
        {
            throw new CommandRefusedException("Your login has ended. Run logout, and log in again.");
        }

        return found;
    }

    /// <exception cref="CommandRefusedException">No key matches, or several keys match.</exception>
    public async Task<ulong> FindOneAsync(HsmSession session, CancellationToken cancel)
    {
        var (total, keys) = await FindAsync(session, skip: 0, count: 1, types: [], cancel);
        return total == 1 && keys.Count == 1
            ? keys[0].Handle
            : throw new CommandRefusedException($"Key selection criteria matched {total} keys. Refine selection criteria to select a single key.");
    }

    private async Task<KeyPage> SearchAsync(HsmSession session, int skip, int count, ulong[] types, CancellationToken cancel)
    {
        var page = await session.SearchAsync(query, after: 0, (ulong)skip, PageSize(count), count: true, types, cancel);
        var total = (long)page.Total;
        var keys = page.Keys.ToList();
        while (page.More && keys.Count < count && page.Keys.Length > 0)
        {
            page = await session.SearchAsync(query, after: keys[^1].Handle, skip: 0, PageSize(count - keys.Count), count: false, types, cancel);
            keys.AddRange(page.Keys);
        }

        return (total, keys);
    }

    // Finds one key by its handle. A search returns the keys after a handle, so start one below the wanted handle.
    private static async Task<KeyPage> FindReferenceAsync(HsmSession session, ulong reference, int skip, int count, ulong[] types, CancellationToken cancel)
    {
        var after = reference == 0 ? 0 : reference - 1;
        var page = await session.SearchAsync([], after, skip: 0, limit: 1, count: false, types, cancel);
        WireFoundKey[] found = [.. page.Keys.Where(key => key.Handle == reference)];
        return (found.Length, [.. found.Skip(skip).Take(count)]);
    }

    private static ulong PageSize(int count) => (ulong)Math.Min(count, ClusterLimits.MaxSearchPage);

    private static string StripAttributePrefix(string term) =>
        term.StartsWith(AttributePrefix, StringComparison.Ordinal)
            ? term[AttributePrefix.Length..]
            : throw new CommandRefusedException($"A filter is key-reference=0x… or attr.NAME=VALUE, not {term}");

    private static ulong ParseReference(string text) =>
        FilterText.TryParseNumber(text, out var number)
            ? number
            : throw new CommandRefusedException($"A key-reference is a number, 0x… or decimal, not {text}");
}
