using Strongroom.Aws.Serving;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.Endpoint.Certifying;

namespace Strongroom.AdminCli.Servers;

/// <summary>The group <c>endpoint cors</c> lists and sets the web pages that may call the endpoint from a browser.</summary>
internal static class CorsCommand
{
    private static readonly Argument<string[]> Origins = new("ORIGIN")
    {
        Description = "the origins of pages, such as https://app.example, or * for all pages. They replace the present list",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private static readonly Option<bool> None = new("--none") { Description = "allow no pages" };

    public static Command Create() =>
        ExampleHelp.Group(
            "cors",
            "Manage the web pages that may call the endpoint from a browser (CORS).",
            DeploymentCommand.Create(
                "set",
                "Set the web pages that may call the endpoint from a browser (CORS).",
                "strongroom endpoint cors set https://app.example",
                Set,
                Origins,
                None
            ),
            DeploymentCommand.Create("list", "List the web pages that may call the endpoint.", "strongroom endpoint cors list", List, CommandLineOptions.Json)
        );

    private static void Set(ParseResult parsed)
    {
        var layout = parsed.Layout();
        _ = ReadEndpoint(layout); // Refuses a deployment without an endpoint.
        string[] origins = [.. (parsed.GetValue(Origins) ?? []).Select(ParseOrigin)];
        var hasOrigins = origins is not [];
        var hasBothOrNeither = hasOrigins == parsed.GetValue(None);
        if (hasBothOrNeither)
        {
            throw new RefusalException("Give either origins or --none.");
        }

        new EndpointSetup(layout, TimeProvider.System).AllowOrigins(origins);
        List(parsed);
    }

    private static void List(ParseResult parsed) =>
        Results.PrintList(parsed, ReadEndpoint(parsed.Layout()).AllOrigins, "Web pages that may call the endpoint", "No web page may call the endpoint.");

    private static EndpointRecord ReadEndpoint(Layout layout) => new EndpointFiles(layout).Read() ?? throw EndpointFiles.NoEndpointRefusal(layout);

    private static string ParseOrigin(string origin) =>
        WebOrigins.Parse(origin)
        ?? throw new RefusalException($"'{origin}' is not an origin. Give only the scheme, host and port, such as https://app.example:8443.");
}
