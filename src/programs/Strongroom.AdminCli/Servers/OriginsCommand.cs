using Strongroom.Aws.Serving;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Endpoint.Certifying;

namespace Strongroom.AdminCli.Servers;

/// <summary><c>strongroom endpoint origins</c> shows and sets the web pages that may call the endpoint from a browser.</summary>
internal static class OriginsCommand
{
    private static readonly Option<string[]> Allow = new("--allow")
    {
        Description = "the origin of a page, such as https://app.example, or * for all pages. Repeat it for several. Replaces the present list",
        HelpName = "ORIGIN",
    };

    private static readonly Option<bool> None = new("--none") { Description = "allow no pages" };

    public static Command Create() =>
        CommandLineOptions.Command(
            "origins",
            "Show or set the web pages that may call the endpoint from a browser (CORS).",
            "strongroom endpoint origins --allow https://app.example",
            RunAsync,
            CommandLineOptions.Directory,
            Allow,
            None
        );

    private static Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var record = new EndpointFiles(layout).Read() ?? throw EndpointFiles.Missing(layout);
        string[] origins = [.. (parsed.GetValue(Allow) ?? []).Select(Read)];
        if (origins.Length > 0 && parsed.GetValue(None))
        {
            throw new RefusalException("Give either --allow or --none.");
        }

        if (origins.Length > 0 || parsed.GetValue(None))
        {
            record = new EndpointSetup(layout, TimeProvider.System).AllowOrigins(origins);
        }

        Screen.Line(
            record.AllOrigins.Count == 0
                ? "No web page may call the endpoint."
                : $"Web pages that may call the endpoint: {string.Join(", ", record.AllOrigins)}"
        );
        return Task.FromResult(0);
    }

    private static string Read(string origin) =>
        WebOrigins.Parse(origin)
        ?? throw new RefusalException($"'{origin}' is not an origin. Give only the scheme, host and port, such as https://app.example:8443.");
}
