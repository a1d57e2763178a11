using Microsoft.AspNetCore.Http;

namespace Strongroom.Aws;

/// <summary>Where a call comes from.</summary>
/// <param name="IsSecure">Whether the client uses TLS.</param>
public readonly record struct CallOrigin(string Address, bool IsSecure, string Region)
{
    /// <summary>The header User-Agent.</summary>
    public string? UserAgent { get; init; }

    /// <summary>The header Referer.</summary>
    public string? Referer { get; init; }

    public static CallOrigin Of(HttpContext http, string region) =>
        new(http.Connection.RemoteIpAddress?.ToString() ?? "", http.Request.IsHttps, region)
        {
            UserAgent = http.Request.Headers.UserAgent,
            Referer = http.Request.Headers.Referer,
        };

    /// <summary>Whether a person makes the call in the web console.</summary>
    public bool IsConsole { get; init; }
}
