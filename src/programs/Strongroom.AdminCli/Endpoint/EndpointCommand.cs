using System.CommandLine;
using System.Net;
using Strongroom.AdminCli.Certificates;
using Strongroom.AdminCli.Terminal;
using Strongroom.Aws.Signatures;
using Strongroom.Deployment;
using Strongroom.Deployment.Endpoint;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Supervision;

namespace Strongroom.AdminCli.Endpoint;

/// <summary>
/// <c>strongroom endpoint</c> configures the endpoint at which AWS clients reach the deployment. Quickstart creates an endpoint automatically.
/// </summary>
internal static class EndpointCommand
{
    private static readonly Option<string?> Address = new("--address")
    {
        Description = "an IP address of this machine. Default: an unused loopback address",
        HelpName = "ADDRESS",
    };
    private static readonly Option<int> Port = new("--port")
    {
        Description = "TCP port",
        HelpName = "PORT",
        DefaultValueFactory = _ => EndpointRecord.UsualPort,
    };
    private static readonly Option<string> Region = new("--region")
    {
        Description = "the region for which clients sign their requests. AWS does not have the default region, so a misdirected client can't reach AWS",
        HelpName = "REGION",
        DefaultValueFactory = _ => EndpointRecord.UsualRegion,
    };
    private static readonly Option<string[]> Names = new("--name")
    {
        Description =
            "another DNS name or IP address by which clients reach the endpoint, such as that of a load balancer. It is added to the certificate. Repeat the option for several names",
        HelpName = "NAME",
    };
    private static readonly Option<bool> PlainHttp = new("--plain-http") { Description = "serve without TLS. Allowed only on loopback addresses" };

    public static Command Create() =>
        ExampleHelp.Add(
            new Command("endpoint", "Serve AWS's clients: the AWS CLI, SDKs and tools built on them.")
            {
                CommandLineOptions.Command(
                    "create",
                    "Create the endpoint with a certificate and a first access key, and start it.",
                    "strongroom endpoint create --region xx-central-1",
                    CreateAsync,
                    CommandLineOptions.Directory,
                    Address,
                    Port,
                    Region,
                    Names,
                    PlainHttp
                ),
                CommandLineOptions.Command(
                    "certificate",
                    "Issue a new certificate for the endpoint, signed by the CA that all servers of the KMS share. Without --name, it keeps its names. If the CA expires within a year, it is renewed too.",
                    "strongroom endpoint certificate --name kms.example.com",
                    CertifyAsync,
                    CommandLineOptions.Directory,
                    Names
                ),
                OriginsCommand.Create(),
            },
            "strongroom endpoint create"
        );

    private static async Task<int> CreateAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        if (new EndpointFiles(layout).Read() is { } made)
        {
            throw new RefusalException(
                $"{layout.Root} already has an endpoint: {made.Url}, region {made.Region}.",
                "To create another one, delete the file endpoint/endpoint.json. Users and access keys are kept."
            );
        }

        var region = parsed.GetValue(Region)!;
        if (!RegionName.IsValid(region))
        {
            throw new RefusalException($"'{region}' is not a valid region. Use a name like those of AWS, such as {EndpointRecord.UsualRegion}.");
        }

        if (parsed.GetValue(Port) is < 1 or > ushort.MaxValue)
        {
            throw new RefusalException($"A port is a number from 1 to {ushort.MaxValue}.");
        }

        IPAddress? address = null;
        if (parsed.GetValue(Address) is { } text && !IPAddress.TryParse(text, out address))
        {
            throw new RefusalException($"'{text}' is not an IP address.");
        }

        new EndpointSetup(layout, TimeProvider.System).Run(address, parsed.GetValue(Port), region, parsed.GetValue(PlainHttp), NamesIn(parsed));
        await new SupervisorControl(layout).StartAsync(cancel);
        await EndpointStart.WaitAsync(layout, Screen.Progress, TimeProvider.System, cancel);
        Screen.Line("Next:");
        Screen.Command($". {Deployment.ShellEnvironment.Quote(layout.EnvironmentFile)}");
        Screen.Command("aws sts get-caller-identity");
        return 0;
    }

    private static async Task<int> CertifyAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        if (!new EndpointFiles(layout).Exist)
        {
            throw new RefusalException($"{layout.Root} has no endpoint for AWS's clients yet.", OwnCommand.In(layout, "endpoint create"));
        }

        var authority = new EndpointFiles(layout).Authority;
        var trustedUntil = CertificateDates.OfChain(authority);
        var record = new EndpointSetup(layout, TimeProvider.System).Certify(NamesIn(parsed));
        await new SupervisorControl(layout).StartAsync(cancel);
        Screen.Done($"the endpoint has a new certificate for {string.Join(", ", record.AllNames.Prepend(record.Address))}");
        Screen.Line($"Clients verify it with {authority}.");
        if (CertificateDates.OfChain(authority) != trustedUntil)
        {
            Screen.Warning("The CA in this file has changed. Copy the file to the clients on other machines.");
        }

        return 0;
    }

    // Returns null if no name was given.
    private static string? NamesIn(ParseResult parsed)
    {
        string[] names = parsed.GetValue(Names) ?? [];
        return names.FirstOrDefault(name => Uri.CheckHostName(name.StartsWith("*.", StringComparison.Ordinal) ? name[2..] : name) == UriHostNameType.Unknown)
                is { } wrong
                ? throw new RefusalException($"'{wrong}' is neither a DNS name nor an IP address.")
            : names.Length == 0 ? null
            : string.Join(',', names);
    }
}
