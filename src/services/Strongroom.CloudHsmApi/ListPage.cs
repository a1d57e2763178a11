using Strongroom.Aws.Requests;

namespace Strongroom.CloudHsmApi;

/// <summary>
/// One page of a list. NextToken contains the sort key of the last item on this page. The next page begins after that key, so it is correct even if items were
/// added or removed meanwhile.
/// </summary>
/// <param name="NextToken">Null on the last page.</param>
internal sealed record ListPage<T>(T[] Items, string? NextToken);

internal static class ListPage
{
    /// <summary>Returns the page that the request's MaxResults and NextToken ask for.</summary>
    /// <param name="keyOf">Returns the sort key of an item. It must be unique in the list.</param>
    /// <param name="most">The number of items on a page if the request has no MaxResults.</param>
    /// <exception cref="AwsException">NextToken is not valid.</exception>
    public static ListPage<T> Of<T>(IEnumerable<T> all, Func<T, string> keyOf, AwsCall call, int most, bool descending = false)
    {
        var direction = descending ? -1 : 1;
        string? lastKey = null; // The last key of the previous page.
        if (call.Input.OptionalText("NextToken") is { Length: > 0 } token)
        {
            lastKey = PageToken.Read(call, token) ?? throw Refusal.Invalid("Invalid NextToken.");
        }

        var size = call.Input.Number("MaxResults") ?? most;
        var byKey = Comparer<T>.Create((a, b) => string.CompareOrdinal(keyOf(a), keyOf(b)) * direction);
        var afterLastKey = all.Where(item => lastKey is null || string.CompareOrdinal(keyOf(item), lastKey) * direction > 0);
        T[] rest = [.. afterLastKey.Order(byKey).Take(size + 1)]; // One more item shows whether a next page exists.
        return rest.Length > size ? new ListPage<T>(rest[..size], PageToken.Write(call, keyOf(rest[size - 1]))) : new ListPage<T>(rest, NextToken: null);
    }

    public static string SortKeyByTime(DateTimeOffset time, string id) => $"{time.UtcTicks:D19} {id}";
}
