namespace Strongroom.Deployment;

/// <summary>The default TCP ports of a deployment. docs/reference/files-and-ports.md says who must reach each.</summary>
public static class Ports
{
    /// <summary>An HSM serves applications on CloudHSM's port.</summary>
    public const int Hsm = 2223;

    /// <summary>AWS's APIs use the port after those of CloudHSM, which are 2223 to 2225.</summary>
    public const int Endpoint = 2226;

    /// <summary>A machine's state, joins and removals.</summary>
    public const int Machine = 2227;

    public const int Console = 2280;

    public const int EtcdClient = 2379;

    public const int EtcdPeer = 2380;

    /// <summary>The chart's pods for etcd report their state here, until etcd starts.</summary>
    public const int EtcdPod = 2382;

    /// <summary><c>strongroom dev</c> uses LocalStack's port.</summary>
    public const int Development = 4566;

    public const int Kmip = 5696;

    public const int Vault = 8200;

    public const int HsmMetrics = 9223;

    public const int ServerMetrics = 9224;
}
