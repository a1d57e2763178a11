namespace Strongroom.Aws.SigV4;

/// <summary>Parses the parameters of a query string or form, and returns the canonical form for signatures.</summary>
internal static class QueryParameters
{
    private const int MaxPairs = 256;

    /// <exception cref="FormatException">There are more than 256 parameters.</exception>
    public static IReadOnlyList<KeyValuePair<string, string>> Parse(string text)
    {
        var pairs = new List<KeyValuePair<string, string>>();
        foreach (var range in text.AsSpan().Split('&'))
        {
            var pair = text[range];
            if (pair.Length == 0)
            {
                continue;
            }

            if (pairs.Count == MaxPairs)
            {
                throw new FormatException($"There are more than {MaxPairs} parameters.");
            }

            var equals = pair.IndexOf('=', StringComparison.Ordinal);
            pairs.Add(equals < 0 ? new(Decode(pair), "") : new(Decode(pair[..equals]), Decode(pair[(equals + 1)..])));
        }

        return pairs;
    }

    /// <summary>Returns SigV4's canonical query string: encoded by RFC 3986, sorted, without the signature.</summary>
    public static string Canonical(string query)
    {
        if (query.Length == 0)
        {
            return "";
        }

        // Uri.EscapeDataString keeps exactly the unreserved characters of RFC 3986.
        var pairs = Parse(query)
            .Where(pair => pair.Key != Authorization.SignatureParameter)
            .Select(pair => (Name: Uri.EscapeDataString(pair.Key), Value: Uri.EscapeDataString(pair.Value)))
            .OrderBy(pair => pair.Name, StringComparer.Ordinal)
            .ThenBy(pair => pair.Value, StringComparer.Ordinal);
        return string.Join('&', pairs.Select(pair => $"{pair.Name}={pair.Value}"));
    }

    private static string Decode(string text) => Uri.UnescapeDataString(text.Replace('+', ' '));
}
