using System.Net;
using Strongroom.Deployment.Machines.LoadBalancer;

namespace Strongroom.AdminCli.Machines;

/// <summary><c>strongroom config</c> prints the configuration of other programs for the cluster's machines.</summary>
internal static class ConfigCommand
{
    private static readonly Option<string?> Bind = new("--bind") { Description = "the address on which HAProxy listens (default: all)", HelpName = "IP" };

    public static Command Create() =>
        ExampleHelp.Add(
            new Command("config", "Print the configuration of HAProxy or Prometheus for the cluster's machines.")
            {
                CommandLineOptions.Command(
                    "haproxy",
                    "Print haproxy.cfg for the KMS, and for Vault's API and KMIP if they are served.",
                    "strongroom config haproxy >haproxy.cfg",
                    async (parsed, cancel) => Print((await BalancerConfiguration.ReadAsync(parsed.Layout(), cancel)).OfHaproxy(ReadBind(parsed))),
                    CommandLineOptions.Directory,
                    Bind
                ),
                CommandLineOptions.Command(
                    "prometheus",
                    "Print the targets for prometheus.yml.",
                    "strongroom config prometheus",
                    async (parsed, cancel) => Print((await BalancerConfiguration.ReadAsync(parsed.Layout(), cancel)).OfPrometheus()),
                    CommandLineOptions.Directory
                ),
            },
            "strongroom config haproxy"
        );

    private static IPAddress? ReadBind(ParseResult parsed)
    {
        if (parsed.GetValue(Bind) is not { } text)
        {
            return null;
        }

        if (IPAddress.TryParse(text, out var address))
        {
            return address;
        }

        throw new RefusalException($"'{text}' is not an IP address.");
    }

    private static int Print(string text)
    {
        Console.Out.Write(text);
        return 0;
    }
}
