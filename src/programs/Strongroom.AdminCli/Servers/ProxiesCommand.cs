using Strongroom.Aws.Records;
using Strongroom.Aws.Serving;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.AdminCli.Servers;

/// <summary><c>strongroom endpoint proxies</c> shows and sets the load balancers that name their clients with the PROXY protocol.</summary>
internal static class ProxiesCommand
{
    private static readonly Option<string[]> Allow = new("--allow")
    {
        Description = "the address of a load balancer, or a network such as 10.0.1.0/24. Repeat it for several. Replaces the present list",
        HelpName = "IP",
    };

    private static readonly Option<bool> None = new("--none") { Description = "list no load balancer" };

    public static Command Create() =>
        CommandLineOptions.Command(
            "proxies",
            "Show or set the load balancers that use the PROXY protocol, for the endpoint, Vault's API and KMIP. Policies and logs then get the caller's address. Connections from these addresses must have the header.",
            "strongroom endpoint proxies --allow 10.0.0.100",
            RunAsync,
            CommandLineOptions.Directory,
            Allow,
            None
        );

    private static Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var files = new EndpointFiles(parsed.Layout());
        var given = (parsed.GetValue(Allow) ?? [])
            .Select(text => ListedProxies.Parse(text) ?? throw new RefusalException($"'{text}' is neither an IP address nor a network."))
            .ToArray();
        var records = (files.Exist, given, parsed.GetValue(None)) switch
        {
            (false, _, _) => throw EndpointFiles.Missing(parsed.Layout()),
            (_, [], false) => files.Records.ReadNewest(),
            (_, [_, ..], true) => throw new RefusalException("Give either --allow or --none."),
            _ => files.Records.Change(all => Setting.Write(all, Setting.Proxies, given is [] ? null : string.Join(',', given))),
        };
        Screen.Line(
            ListedProxies.In(records) is [_, ..] listed
                ? $"Connections from these networks must use the PROXY protocol: {string.Join(", ", listed)}"
                : "No load balancer uses the PROXY protocol."
        );
        return Task.FromResult(0);
    }
}
