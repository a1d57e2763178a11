using System.Net;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;

namespace Strongroom.AuditReceivers;

/// <summary>The protocols for forwarding events to another machine.</summary>
public enum ForwardKind
{
    /// <summary>Messages as in RFC 5424 over TLS (RFC 5425).</summary>
    Syslog,

    /// <summary>OpenTelemetry logs: OTLP/HTTP with JSON.</summary>
    Otlp,
}

/// <summary>A receiver of the audit log: an element of "audit.forward" in hsm.json.</summary>
public sealed partial record ForwardSettings
{
    /// <summary>The name of the receiver in metrics and files.</summary>
    [JsonPropertyName("name")]
    public string Name { get; set; } = "";

    [JsonPropertyName("kind")]
    public ForwardKind Kind { get; set; }

    /// <summary>The address. syslog: host:port. otlp: an https URL, which usually ends with /v1/logs.</summary>
    [JsonPropertyName("to")]
    public string To { get; set; } = "";

    /// <summary>A PEM file with the CA of the receiver's certificate. Null: the CAs of the host.</summary>
    [JsonPropertyName("ca")]
    public string? Ca { get; set; }

    /// <summary>Whether the receiver also gets the servers' trail.</summary>
    [JsonPropertyName("calls")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Calls { get; set; }

    /// <summary>Only for syslog: the receiver's port, and its name, which its certificate must contain.</summary>
    [JsonIgnore]
    public DnsEndPoint EndPoint =>
        new(
            host: To[..To.LastIndexOf(':')].Trim('[', ']'),
            port: int.Parse(To.AsSpan(To.LastIndexOf(':') + 1), System.Globalization.CultureInfo.InvariantCulture)
        );

    public IReceiver Connect((string Name, string Version) service) =>
        Kind == ForwardKind.Syslog ? new SyslogReceiver(EndPoint, Ca) : new OtlpReceiver(new Uri(To), Ca, service);

    /// <summary>Returns why these settings are not valid, or null if they are.</summary>
    public string? Check() =>
        this switch
        {
            { Name: null } or { To: null } => "audit.forward: a field is missing",
            _ when !ReceiverName().IsMatch(Name) => "audit.forward.name is 1 to 32 of a-z, 0-9 and -",
            _ when !Enum.IsDefined(Kind) => "audit.forward.kind must be syslog or otlp",
            { Kind: ForwardKind.Syslog } when !HostAndPort().IsMatch(To) => $"audit.forward.to: {To} is not HOST:PORT",
            { Kind: ForwardKind.Otlp } when !Uri.TryCreate(To, UriKind.Absolute, out var uri) || uri.Scheme != Uri.UriSchemeHttps =>
                $"audit.forward.to: {To} is not an https URL",
            { Ca: { } ca } when !File.Exists(ca) => $"audit.forward.ca: there is no file {ca}",
            _ => null,
        };

    [GeneratedRegex("^[a-z0-9-]{1,32}$", RegexOptions.CultureInvariant)]
    private static partial Regex ReceiverName();

    [GeneratedRegex(@"^(\[[0-9a-fA-F:.]+\]|[A-Za-z0-9._-]+):[0-9]{1,5}$", RegexOptions.CultureInvariant)]
    private static partial Regex HostAndPort();
}
