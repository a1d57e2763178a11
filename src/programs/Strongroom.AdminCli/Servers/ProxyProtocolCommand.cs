using Strongroom.AdminCli.Iam;
using Strongroom.Aws.Records;
using Strongroom.Aws.Serving;

namespace Strongroom.AdminCli.Servers;

/// <summary>The group <c>endpoint proxy-protocol</c> lists and sets the load balancers that name their clients with the PROXY protocol.</summary>
internal static class ProxyProtocolCommand
{
    private static readonly Argument<string[]> Addresses = new("IP")
    {
        Description = "addresses of load balancers, or networks such as 10.0.1.0/24. They replace the present list",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private static readonly Option<bool> None = new("--none") { Description = "list no load balancer" };

    public static Command Create() =>
        ExampleHelp.Group(
            "proxy-protocol",
            "Manage the load balancers that use the PROXY protocol.",
            DeploymentCommand.Create(
                "set",
                "Set the load balancers that use the PROXY protocol, for the endpoint, Vault's API and KMIP. Policies and logs then get the caller's address. Connections from these addresses must have the header.",
                "strongroom endpoint proxy-protocol set 10.0.0.100",
                Set,
                Addresses,
                None
            ),
            DeploymentCommand.Create(
                "list",
                "List the load balancers that use the PROXY protocol.",
                "strongroom endpoint proxy-protocol list",
                List,
                CommandLineOptions.Json
            )
        );

    private static void Set(ParseResult parsed)
    {
        var networks = (parsed.GetValue(Addresses) ?? [])
            .Select(text => ListedProxies.Parse(text) ?? throw new RefusalException($"'{text}' is neither an IP address nor a network."))
            .ToArray();
        var hasNetworks = networks is not [];
        var hasBothOrNeither = hasNetworks == parsed.GetValue(None);
        if (hasBothOrNeither)
        {
            throw new RefusalException("Give either addresses or --none.");
        }

        var value = hasNetworks ? string.Join(',', networks) : null;
        var endpoint = IamCommand.RequireEndpoint(parsed.Layout());
        var records = endpoint.Records.Change(all => Setting.Write(all, Setting.Proxies, value));
        Print(parsed, ListedProxies.ReadNetworks(records).Select(network => $"{network}"));
    }

    private static void List(ParseResult parsed)
    {
        var records = IamCommand.RequireEndpoint(parsed.Layout()).Records.ReadNewest();
        Print(parsed, ListedProxies.ReadNetworks(records).Select(network => $"{network}"));
    }

    private static void Print(ParseResult parsed, IEnumerable<string> networks) =>
        Results.PrintList(parsed, [.. networks], "Connections from these networks must use the PROXY protocol", "No load balancer uses the PROXY protocol.");
}
