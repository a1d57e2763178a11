using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.Endpoint.Changing;

namespace Strongroom.AdminCli.Servers;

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
        DefaultValueFactory = _ => EndpointRecord.DefaultPort,
    };
    private static readonly Option<string> Region = new("--region")
    {
        Description = "the region for which clients sign their requests. AWS does not have the default region, so a misdirected client can't reach AWS",
        HelpName = "REGION",
        DefaultValueFactory = _ => EndpointRecord.DefaultRegion,
    };
    private static readonly Option<string[]> Names = new("--name")
    {
        Description =
            "another DNS name or IP address by which clients reach the endpoint, such as that of a load balancer. Repeat the option for several names",
        HelpName = "NAME",
    };
    private static readonly Option<bool> NewCa = new("--new-ca")
    {
        Description = "first replace the CA and its key, for example after a theft. Clients refuse the endpoint until they have the new CA file",
    };
    private static readonly Option<bool> BuiltIn = new("--built-in")
    {
        Description = "replace a certificate that `endpoint install-certificate` has installed",
    };
    private static readonly Option<string> Certificate = new("--certificate")
    {
        Description = "the certificate, followed by any intermediate CAs, in PEM",
        HelpName = "FILE",
        Required = true,
    };
    private static readonly Option<string> Key = new("--key")
    {
        Description = "its RSA or EC key, in PEM without a passphrase",
        HelpName = "FILE",
        Required = true,
    };
    private static readonly Option<string> Authority = new("--ca")
    {
        Description = "the root CA, in PEM",
        HelpName = "FILE",
        Required = true,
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
                    "Issue a new certificate for the endpoint, signed by the CA that all servers of the KMS share. With --name, the given names replace this machine's earlier extra names. If the CA expires within a year, it is renewed too.",
                    "strongroom endpoint certificate --name kms.example.com",
                    CertifyAsync,
                    CommandLineOptions.Directory,
                    Names,
                    NewCa,
                    BuiltIn
                ),
                CommandLineOptions.Command(
                    "install-certificate",
                    "Use a certificate from your own CA for this machine's endpoint, console, Vault API and KMIP.",
                    "strongroom endpoint install-certificate --certificate server.crt --key server.key --ca root.crt",
                    InstallAsync,
                    CommandLineOptions.Directory,
                    Certificate,
                    Key,
                    Authority
                ),
                OriginsCommand.Create(),
                ProxiesCommand.Create(),
            },
            "strongroom endpoint create"
        );

    private static async Task<int> CreateAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        await Changes(parsed)
            .CreateAsync(
                parsed.GetValue(Address),
                parsed.GetValue(Port),
                parsed.GetValue(Region)!,
                parsed.GetValue(PlainHttp),
                parsed.GetValue(Names) ?? [],
                cancel
            );
        Screen.Line("Next:");
        Screen.Command($". {Deployment.ShellWord.Quote(layout.EnvironmentFile)}");
        Screen.Command("aws sts get-caller-identity");
        return 0;
    }

    private static async Task<int> CertifyAsync(ParseResult parsed, CancellationToken cancel)
    {
        if (!parsed.GetValue(BuiltIn))
        {
            Changes(parsed).RequireBuiltIn();
        }

        await Changes(parsed).CertifyAsync(parsed.GetValue(Names) ?? [], parsed.GetValue(NewCa), cancel);
        return 0;
    }

    private static Task<int> InstallAsync(ParseResult parsed, CancellationToken cancel)
    {
        Changes(parsed).Install(parsed.GetValue(Certificate)!, parsed.GetValue(Key)!, parsed.GetValue(Authority)!);
        return Task.FromResult(0);
    }

    private static EndpointChanges Changes(ParseResult parsed) => new(parsed.Layout(), Screen.Progress, TimeProvider.System);
}
