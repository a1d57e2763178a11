namespace Strongroom.CloudHsmApi;

/// <summary>The filters of a Describe operation. For each filter in the request, an item must have one of the filter's values.</summary>
internal sealed class Filters(Dictionary<string, HashSet<string>> values)
{
    /// <exception cref="AwsException">The request has a filter that the operation does not know.</exception>
    public static Filters Read(JsonObject input, params string[] supportedNames)
    {
        var given = input["Filters"]?.AsObject() ?? [];
        if (given.Select(filter => filter.Key).Except(supportedNames).FirstOrDefault() is { } unknown)
        {
            throw Refusal.Invalid($"Invalid filter: {unknown}. The filters are {string.Join(", ", supportedNames)}.");
        }

        return new Filters(given.ToDictionary(filter => filter.Key, filter => given.Texts(filter.Key).ToHashSet(StringComparer.OrdinalIgnoreCase)));
    }

    /// <summary>A filter that the request does not have matches every value.</summary>
    public bool Matches(string filter, string? value) => !values.TryGetValue(filter, out var wanted) || (value is not null && wanted.Contains(value));
}
