using Strongroom.Aws.Requests;

namespace Strongroom.Kms;

/// <summary>
/// Divides lists into pages. A marker contains the name of the last item that was sent. So the next page begins after that item, even
/// if items were added or removed meanwhile. A marker is valid only for the same operation, account and region.
/// </summary>
internal static class Paging
{
    /// <summary>Returns an answer with one page of a list, as the call's Limit and Marker select it.</summary>
    /// <param name="next">Returns the names after a given name, up to a given number of them. An empty name returns the first names.</param>
    /// <param name="show">Returns the item with a name; null omits it.</param>
    /// <exception cref="AwsException">The marker does not belong to this list, or the limit is too high.</exception>
    public static JsonObject CreatePage(
        AwsCall call,
        string member,
        int defaultLimit,
        Func<string, int, string[]> next,
        Func<string, JsonNode?> show,
        int most = 1000
    )
    {
        var limit = ReadLimit(call, defaultLimit, most);
        return CreatePage(call, member, limit, next(ReadStartAfter(call), limit + 1), name => name, show);
    }

    /// <summary>Returns an answer with one page of a list that is in memory. The list must be in the ordinal order of its names.</summary>
    public static JsonObject CreatePage<T>(
        AwsCall call,
        string member,
        int defaultLimit,
        IEnumerable<T> all,
        Func<T, string> name,
        Func<T, JsonNode> show,
        int most = 1000
    )
    {
        var limit = ReadLimit(call, defaultLimit, most);
        var after = ReadStartAfter(call);
        var remaining = all.SkipWhile(item => string.CompareOrdinal(name(item), after) <= 0);
        return CreatePage(call, member, limit, [.. remaining.Take(limit + 1)], name, show);
    }

    // The caller passes up to limit + 1 items. The extra item only shows that another page follows.
    private static JsonObject CreatePage<T>(AwsCall call, string member, int limit, T[] items, Func<T, string> name, Func<T, JsonNode?> show)
    {
        var answer = new JsonObject { [member] = Members.Array(items.Take(limit).Select(show).OfType<JsonNode>()), ["Truncated"] = items.Length > limit };
        if (items.Length > limit)
        {
            answer["NextMarker"] = PageToken.Write(call, name(items[limit - 1]));
        }

        return answer;
    }

    private static int ReadLimit(AwsCall call, int defaultLimit, int most)
    {
        var limit = call.Input.Number("Limit") ?? defaultLimit;
        return limit <= most
            ? limit
            : throw KmsErrors.Invalid(
                $"1 validation error detected: Value '{limit}' at 'limit' failed to satisfy constraint: Member must have value less than or equal to {most}"
            );
    }

    // Returns the name after which the page begins. The first page begins after the empty name.
    private static string ReadStartAfter(AwsCall call) =>
        call.Input.OptionalText("Marker") is { } marker
            ? PageToken.Read(call, marker) ?? throw new AwsException("InvalidMarkerException", "Could not deserialize marker")
            : "";
}
