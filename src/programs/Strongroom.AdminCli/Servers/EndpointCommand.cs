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
    private static readonly Option<int> Port = NewOption.WithDefault("--port", "TCP port", "PORT", EndpointRecord.DefaultPort);
    private static readonly Option<string> Region = NewOption.WithDefault(
        "--region",
        "the region for which clients sign their requests. AWS does not have the default region, so a misdirected client can't reach AWS",
        "REGION",
        EndpointRecord.DefaultRegion
    );
    private static readonly Option<string[]> Names = new("--host-name")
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
        Description = "replace a certificate that `endpoint certificate install` has installed",
    };
    private static readonly Option<string> Certificate = NewOption.Required(
        "--certificate",
        "the certificate, followed by any intermediate CAs, in PEM",
        "FILE"
    );
    private static readonly Option<string> Key = NewOption.Required("--certificate-key", "its RSA or EC key, in PEM without a passphrase", "FILE");
    private static readonly Option<string> Authority = NewOption.Required("--ca", "the root CA, in PEM", "FILE");
    private static readonly Option<bool> PlainHttp = new("--plain-http") { Description = "serve without TLS. Allowed only on loopback addresses" };

    public static Command Create() =>
        ExampleHelp.Group(
            "endpoint",
            "Serve AWS's clients: the AWS CLI, SDKs and tools built on them.",
            "strongroom endpoint enable",
            DeploymentCommand.Create(
                "enable",
                "Create the endpoint with a certificate and a first access key, and start it.",
                "strongroom endpoint enable --region xx-central-1",
                EnableAsync,
                Address,
                Port,
                Region,
                Names,
                PlainHttp
            ),
            ExampleHelp.Group(
                "certificate",
                "Renew the endpoint's certificate, or install your own.",
                DeploymentCommand.Create(
                    "renew",
                    "Issue a new certificate for the endpoint, signed by the CA that all servers of the KMS share. With --host-name, the given names replace this machine's earlier extra names. If the CA expires within a year, it is renewed too.",
                    "strongroom endpoint certificate renew --host-name kms.example.com",
                    RenewCertificateAsync,
                    Names,
                    NewCa,
                    BuiltIn
                ),
                DeploymentCommand.Create(
                    "install",
                    "Use a certificate from your own CA for this machine's endpoint, console, Vault API and KMIP.",
                    "strongroom endpoint certificate install --certificate server.crt --certificate-key server.key --ca root.crt",
                    Install,
                    Certificate,
                    Key,
                    Authority
                )
            ),
            CorsCommand.Create(),
            ProxyProtocolCommand.Create()
        );

    private static async Task EnableAsync(ParseResult parsed, CancellationToken cancel)
    {
        var address = parsed.GetValue(Address);
        var port = parsed.GetValue(Port);
        var region = parsed.GetValue(Region)!;
        var names = parsed.GetValue(Names) ?? [];
        await CreateChanges(parsed).CreateAsync(address, port, region, parsed.GetValue(PlainHttp), names, cancel);
        Screen.Line("Next:");
        Screen.Command($". {Deployment.ShellWord.Quote(parsed.Layout().EnvironmentFile)}");
        Screen.Command("aws sts get-caller-identity");
    }

    private static async Task RenewCertificateAsync(ParseResult parsed, CancellationToken cancel)
    {
        if (!parsed.GetValue(BuiltIn))
        {
            CreateChanges(parsed).RequireBuiltIn();
        }

        await CreateChanges(parsed).CertifyAsync(parsed.GetValue(Names) ?? [], parsed.GetValue(NewCa), cancel);
    }

    private static void Install(ParseResult parsed) =>
        CreateChanges(parsed).Install(parsed.GetValue(Certificate)!, parsed.GetValue(Key)!, parsed.GetValue(Authority)!);

    private static EndpointChanges CreateChanges(ParseResult parsed) => new(parsed.Layout(), Screen.Progress, TimeProvider.System);
}
