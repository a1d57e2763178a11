using System.Text.RegularExpressions;

namespace Strongroom.WebConsole.Markup;

/// <summary>Adds a page's region to all its links and forms. So a tab stays in its region, whatever other tabs do.</summary>
internal static partial class RegionLinks
{
    /// <summary>Adds the region to links and forms. The patterns can't match user text, which is escaped.</summary>
    /// <param name="region">A valid name of a region. Such a name needs no escaping.</param>
    public static string Add(Html page, string region) =>
        OwnAddress()
            .Replace(page.ToString(), found => $"{found.Groups[1]}=\"{AppendRegion(found.Groups[2].Value, region, "&amp;")}\"")
            // A search form needs a hidden field too, because browsers drop the query from a GET form's address.
            .Replace("role=\"search\">", $"role=\"search\">{Field.Hidden("region", region)}", StringComparison.Ordinal);

    /// <summary>Returns an address with a region, unless it already names one.</summary>
    public static string AppendRegion(string address, string region, string separator = "&")
    {
        var delimiter = address.Contains('?', StringComparison.Ordinal) ? separator : "?";
        return NamesRegion().IsMatch(address) ? address : $"{address}{delimiter}region={region}";
    }

    // Addresses of other sites have a colon, and places within the page have #.
    [GeneratedRegex("(<a [^>]*?href|<form [^>]*?action| formaction)=\"([^\"#:]*)\"")]
    private static partial Regex OwnAddress();

    [GeneratedRegex("[?&;]region=")]
    private static partial Regex NamesRegion();
}
