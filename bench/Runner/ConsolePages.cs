using System.Diagnostics;
using System.Globalization;

namespace Strongroom.Bench;

/// <summary>Measures how long the console's server takes for its pages. It does not include a browser's time to draw them.</summary>
internal static class ConsolePages
{
    public const int Requests = 21;

    /// <summary>Returns the rows of a table.</summary>
    /// <param name="key">The id of a key.</param>
    public static string Measure(string key)
    {
        using var login = Process.Start(new ProcessStartInfo("strongroom", ["console", "--user", "admin"]) { RedirectStandardOutput = true })!;
        var address = new Uri(login.StandardOutput.ReadToEnd().Split().First(word => word.StartsWith("http", StringComparison.Ordinal)));

        // The cookie is Secure, so HttpClient would not send it without TLS.
        using var http = new HttpClient(new SocketsHttpHandler { UseCookies = false, AllowAutoRedirect = false }) { BaseAddress = new Uri(address, "/") };
        using (var first = http.Send(new HttpRequestMessage(HttpMethod.Get, address)))
        {
            http.DefaultRequestHeaders.Add("Cookie", string.Join("; ", first.Headers.GetValues("Set-Cookie").Select(cookie => cookie.Split(';')[0])));
        }

        (string Name, string Path, string Text)[] pages =
        [
            ("overview", "", "This month"),
            ("list of keys", "keys", "Next"),
            ("a page in the middle of the list", "keys?page=2000", "Next"),
            ("search for one key", $"keys?text={key}", "Enabled"),
            ("search without a match", "keys?text=nothing", "No key matches"),
            ("one key", $"key?id={key}", "Enabled"),
            ("activity", "activity", "<table"),
        ];
        return string.Join(
            '\n',
            pages.Select(page =>
            {
                var times = Enumerable.Range(0, Requests).Select(_ => Milliseconds(http, page.Path, page.Text)).ToArray();
                return string.Create(CultureInfo.InvariantCulture, $"| {page.Name} | {Results.Median(times):N0} |");
            })
        );
    }

    private static double Milliseconds(HttpClient http, string path, string expected)
    {
        var began = Stopwatch.GetTimestamp();
        var page = http.GetStringAsync(new Uri(path, UriKind.Relative)).GetAwaiter().GetResult();
        return page.Contains(expected, StringComparison.Ordinal)
            ? Stopwatch.GetElapsedTime(began).TotalMilliseconds
            : throw new InvalidOperationException($"the console's page /{path} does not show \"{expected}\"");
    }
}
