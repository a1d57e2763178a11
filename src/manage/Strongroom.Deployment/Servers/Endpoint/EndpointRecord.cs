using System.Globalization;
using System.Net;
using System.Text.Json.Serialization;

namespace Strongroom.Deployment.Servers.Endpoint;

/// <summary>endpoint.json: where this deployment serves AWS's APIs.</summary>
/// <param name="Address">The IP address, which belongs to this machine.</param>
/// <param name="Region">The region for which clients sign their requests.</param>
/// <param name="PlainHttp">Whether the endpoint serves without TLS. This is possible only on a loopback address.</param>
public sealed record EndpointRecord(int Format, string Address, int Port, string Region, bool PlainHttp)
{
    /// <summary>The format that this version writes. Newer formats are refused.</summary>
    public const int CurrentFormat = 1;

    /// <summary>The certificate's other DNS names and IP addresses, separated by commas. Null if none.</summary>
    public string? Names { get; init; }

    [JsonIgnore]
    public IReadOnlyList<string> AllNames => Names?.Split(',', StringSplitOptions.RemoveEmptyEntries) ?? [];

    /// <summary>The names that the Helm chart listed last, separated by commas. Null outside a pod, and after a restore, which keeps the backup's names.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ChartNames { get; init; }

    /// <summary>The origins of the web pages that may call the endpoint, separated by commas. Null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Origins { get; init; }

    [JsonIgnore]
    public IReadOnlyList<string> AllOrigins => Origins?.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries) ?? [];

    /// <summary>Whether the endpoint needs a certificate from the deployment's CA, which this machine gets when its KMS serves.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AwaitsCertificate { get; init; }

    /// <summary>Whether a drill has restored it. Its names then lead to production, until somebody gives it others.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsOfDrill { get; init; }

    /// <summary>AWS has no such region, so a client that lacks this endpoint's URL sends nothing to AWS.</summary>
    public const string DefaultRegion = "xx-central-1";

    /// <summary>The port after CloudHSM's ports, 2223 to 2225.</summary>
    public const int DefaultPort = Ports.Endpoint;

    /// <summary>The port for metrics, on the same address. It is the port after the metrics port of HSMs.</summary>
    public const int MetricsPort = Ports.ServerMetrics;

    public string Url => string.Create(CultureInfo.InvariantCulture, $"{(PlainHttp ? "http" : "https")}://{Host}:{Port}");

    private string Host => Address.Contains(':', StringComparison.Ordinal) ? $"[{Address}]" : Address;

    [JsonIgnore]
    public IPEndPoint Listens => new(IPAddress.Parse(Address), Port);
}
