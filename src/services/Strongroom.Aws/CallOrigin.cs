using Microsoft.AspNetCore.Http;

namespace Strongroom.Aws;

/// <summary>Where a call comes from.</summary>
/// <param name="Address">The client's IP address.</param>
/// <param name="IsSecure">Whether the client uses TLS.</param>
/// <param name="Region">The region of the request.</param>
public readonly record struct CallOrigin(string Address, bool IsSecure, string Region)
{
    /// <summary>The header User-Agent.</summary>
    public string? UserAgent { get; init; }

    /// <summary>The header Referer.</summary>
    public string? Referer { get; init; }

    /// <param name="http">The request.</param>
    /// <param name="region">The region of the request.</param>
    public static CallOrigin Of(HttpContext http, string region) =>
        new(http.Connection.RemoteIpAddress?.ToString() ?? "", http.Request.IsHttps, region)
        {
            UserAgent = http.Request.Headers.UserAgent,
            Referer = http.Request.Headers.Referer,
        };
}
