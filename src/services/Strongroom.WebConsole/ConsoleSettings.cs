using System.Net;
using System.Text.Json.Serialization;
using Strongroom.Deployment;

namespace Strongroom.WebConsole;

/// <summary>The content of DIR/console/console.json.</summary>
/// <param name="Listen">The IP address and port at which the console listens.</param>
/// <param name="IdleMinutes">A session ends after this time without a request.</param>
/// <param name="Proxies">IP addresses of reverse proxies whose X-Forwarded-For is believed.</param>
public sealed record ConsoleSettings(int Format, string Listen, int IdleMinutes, string[] Proxies)
{
    public const int CurrentFormat = 1;
    public const int DefaultPort = Ports.Console;
    public const int DefaultIdleMinutes = 30;
    public const int MinIdleMinutes = 5;
    public const int MaxIdleMinutes = 720;

    /// <summary>The address that people open, if it differs from <see cref="Listen"/>. It may have a path.</summary>
    public string? PublicUrl { get; init; }

    /// <summary>A PEM file with the server's certificate. Null: plain HTTP on a loopback address, and the endpoint's certificate on other addresses.</summary>
    public string? Certificate { get; init; }

    /// <summary>A PEM file with the private key of <see cref="Certificate"/>.</summary>
    public string? Key { get; init; }

    /// <summary>The company's identity provider. Null if there is none.</summary>
    public ProviderSettings? Provider { get; init; }

    [JsonIgnore]
    public bool UsesTls => Certificate is not null || !IPAddress.IsLoopback(IPEndPoint.Parse(Listen).Address);

    /// <summary>The address from which all links are built. It ends with a slash.</summary>
    [JsonIgnore]
    public Uri PublicAddress => new((PublicUrl ?? $"{(UsesTls ? "https" : "http")}://{Listen}").TrimEnd('/') + "/");

    /// <summary>Returns what is wrong with the settings, or null.</summary>
    public string? FindFault()
    {
        if (!IPEndPoint.TryParse(Listen ?? "", out var listen) || listen.Port == 0)
        {
            return $"'{Listen}' is not an IP address with a port, such as 127.0.0.1:{DefaultPort}.";
        }

        if (IdleMinutes is < MinIdleMinutes or > MaxIdleMinutes)
        {
            return $"The idle time must be {MinIdleMinutes} to {MaxIdleMinutes} minutes.";
        }

        if (Proxies is null || !Proxies.All(proxy => IPAddress.TryParse(proxy, out var parsed) && parsed.ToString() == proxy))
        {
            return "Each proxy must be an IP address.";
        }

        if ((Certificate is null) != (Key is null))
        {
            return "A certificate and its private key must be given together.";
        }

        if (PublicUrl is null && (listen.Address.Equals(IPAddress.Any) || listen.Address.Equals(IPAddress.IPv6Any)))
        {
            return "A console that listens on all addresses needs a public URL.";
        }

        if (PublicUrl is not null && !IsSecureUrl(PublicUrl))
        {
            return DescribeInsecureUrl(PublicUrl);
        }

        if (Provider is null)
        {
            return null;
        }

        if (!IsSecureUrl(Provider.Issuer))
        {
            return DescribeInsecureUrl(Provider.Issuer);
        }

        var isComplete = Provider is { ClientId.Length: > 0, GroupsClaim.Length: > 0, Scopes: not null, Roles.Length: > 0 };
        return isComplete ? null : "The identity provider needs a client id and at least one role.";
    }

    internal void RequireValid()
    {
        if (FindFault() is { } fault)
        {
            throw new RefusalException(fault);
        }
    }

    /// <summary>Whether nobody on the network can read or change what is sent to an address.</summary>
    internal static bool IsSecureUrl(Uri address) => address.Scheme == Uri.UriSchemeHttps || (address.Scheme == Uri.UriSchemeHttp && address.IsLoopback);

    private static bool IsSecureUrl(string url) =>
        Uri.TryCreate(url, UriKind.Absolute, out var address) && address is { Query: "", Fragment: "", UserInfo: "" } && IsSecureUrl(address);

    private static string DescribeInsecureUrl(string url) => $"'{url}' must be an https URL without a query. Only loopback addresses can use http.";
}
