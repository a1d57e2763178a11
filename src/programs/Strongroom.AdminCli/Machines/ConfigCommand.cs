using Strongroom.Deployment.Machines.LoadBalancer;

namespace Strongroom.AdminCli.Machines;

/// <summary><c>strongroom config</c> prints the configuration of other programs for the cluster's machines.</summary>
internal static class ConfigCommand
{
    private static readonly Option<string?> Bind = new("--bind") { Description = "the address on which HAProxy listens (default: all)", HelpName = "IP" };

    public static Command Create() =>
        ExampleHelp.Group(
            "config",
            "Print the configuration of HAProxy or Prometheus for the cluster's machines.",
            "strongroom config haproxy",
            DeploymentCommand.Create(
                "haproxy",
                "Print haproxy.cfg for the KMS, and for Vault's API and KMIP if they are served.",
                "strongroom config haproxy >haproxy.cfg",
                ShowHaproxyAsync,
                Bind
            ),
            DeploymentCommand.Create("prometheus", "Print the targets for prometheus.yml.", "strongroom config prometheus", ShowPrometheusAsync)
        );

    private static async Task ShowHaproxyAsync(ParseResult parsed, CancellationToken cancel)
    {
        var configuration = await BalancerConfiguration.ReadAsync(parsed.Layout(), cancel);
        var bind = parsed.GetValue(Bind) is { } text ? Clusters.AddressOption.Parse(text) : null;
        Console.Out.Write(configuration.FormatForHaproxy(bind));
    }

    private static async Task ShowPrometheusAsync(ParseResult parsed, CancellationToken cancel) =>
        Console.Out.Write(await new PrometheusTargets(parsed.Layout()).ReadAsync(cancel));
}
