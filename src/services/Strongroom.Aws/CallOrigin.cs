using Microsoft.AspNetCore.Http;

namespace Strongroom.Aws;

/// <summary>Where a call comes from.</summary>
public readonly record struct CallOrigin(string Address, bool IsSecure, string Region)
{
    public string? UserAgent { get; init; }

    public string? Referer { get; init; }

    public static CallOrigin Of(HttpContext http, string region) =>
        new(http.Connection.RemoteIpAddress?.ToString() ?? "", http.Request.IsHttps, region)
        {
            UserAgent = http.Request.Headers.UserAgent,
            Referer = http.Request.Headers.Referer,
        };

    public bool IsConsole { get; init; }
}
