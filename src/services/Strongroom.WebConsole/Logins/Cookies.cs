using Microsoft.AspNetCore.Http;

namespace Strongroom.WebConsole.Logins;

/// <summary>The console's cookies. Chromium and Firefox also accept Secure cookies from plain HTTP on a loopback address.</summary>
internal sealed class Cookies(string purpose)
{
    public static Cookies Session { get; } = new("session");

    /// <summary>Binds a login at the identity provider to the browser that began it.</summary>
    public static Cookies CompanyLogin { get; } = new("login");

    /// <summary>Exists from a logout until the next login at the identity provider.</summary>
    public static Cookies LoggedOut { get; } = new("left");

    public string? Read(Site site, HttpContext http) => http.Request.Cookies[NameAt(site)];

    public void Write(Visit visit, string value) => visit.Http.Response.Cookies.Append(NameAt(visit.Site), value, Options(visit.Site));

    public void Delete(Visit visit) => visit.Http.Response.Cookies.Delete(NameAt(visit.Site), Options(visit.Site));

    private static CookieOptions Options(Site site) =>
        new()
        {
            HttpOnly = true,
            Secure = true,

            // Links from other sites keep the login. Forms are protected by the check of their origin.
            SameSite = SameSiteMode.Lax,
            Path = site.Settings.PublicAddress.AbsolutePath,
        };

    // Browsers send a cookie to all ports of a host, so the name contains the port.
    // The prefix __Host- stops other hosts of the domain from setting the cookie. It requires the path /.
    private string NameAt(Site site)
    {
        var address = site.Settings.PublicAddress;
        var name = $"strongroom-{purpose}-{address.Port}";
        var prefix = address.AbsolutePath == "/" ? "__Host" : "__Secure";
        return address.Scheme == Uri.UriSchemeHttps ? $"{prefix}-{name}" : name;
    }
}
