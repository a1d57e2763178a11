using System.Security.Cryptography;
using System.Text;

namespace Strongroom.WebConsole.Logins;

/// <summary>The login by a one-time address. Fetching the address changes nothing, because chats and mail scanners fetch links. Its form logs in.</summary>
internal static class AddressLogin
{
    private static readonly byte[] Key = RandomNumberGenerator.GetBytes(32);

    public static Task<Reply> ShowAsync(Visit visit)
    {
        var person = PersonOf(visit, Addresses(visit).Find(visit["code"])) ?? throw RefuseUsedOrExpired(visit);
        if (IsScript(visit))
        {
            Cookies.Session.Write(visit, CookieOf(Secrets.New(), visit["code"]));
        }

        var form = Form.Of("login/once", Form.Submit("Log in"), Field.Hidden("code", visit["code"]), Hint("This address works once."));
        return Task.FromResult<Reply>(new Page(Section: "", $"Log in as {person.Name}", form));
    }

    public static async Task<Reply> UseAsync(Visit visit)
    {
        var userId = Addresses(visit).Redeem(visit["code"]);
        var person = PersonOf(visit, userId) ?? throw RefuseUsedOrExpired(visit);
        await LoginPages.BeginSessionAsync(visit, person, BrowserSession.ByAddress);
        return new Done("./");
    }

    /// <summary>
    /// Logs in a script that was written for an earlier release. Such a script only fetches the one-time address,
    /// and gets the login code in a cookie. Its first request that needs a session redeems the code here.
    /// The page at the one-time address has no link that needs a session.
    /// </summary>
    public static async Task ContinueScriptAsync(Visit visit)
    {
        var cookie = IsScript(visit) ? Cookies.Session.Read(visit.Site, visit.Http) : null;
        if (cookie?.Split('.') is not [var random, var code, _])
        {
            return;
        }

        var isAuthentic = Secrets.Hash(cookie) == Secrets.Hash(CookieOf(random, code));
        var person = isAuthentic ? PersonOf(visit, Addresses(visit).Redeem(code)) : null;
        if (person is not null)
        {
            visit.Session = await LoginPages.BeginSessionAsync(visit, person, BrowserSession.ByAddress, cookie: cookie);
        }
    }

    // The cookie becomes the session's secret. The MAC stops clients from choosing it; the random part makes it unique.
    private static string CookieOf(string random, string code) =>
        $"{random}.{code}.{Convert.ToHexString(HMACSHA256.HashData(Key, Encoding.UTF8.GetBytes(random)))}";

    private static bool IsScript(Visit visit) => !visit.Http.Request.Headers.ContainsKey("Sec-Fetch-Site");

    private static LoginAddresses Addresses(Visit visit) => new(visit.Site.Layout, visit.Site.Time);

    private static Person? PersonOf(Visit visit, string? id) =>
        Array.Find(visit.Site.Identities.Read().Record.Users, user => user.Id == id) is { } found ? Person.Of(found) : null;

    private static RefusedException RefuseUsedOrExpired(Visit visit) =>
        LoginPages.Refuse(visit, BrowserSession.ByAddress, "This address was already used, or has expired. To get a new one, run: strongroom console login");
}
