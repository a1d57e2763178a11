namespace Strongroom.WebConsole.Logins;

/// <summary>The login by a one-time address. Fetching the address changes nothing, because chats and mail scanners fetch links. Its form logs in.</summary>
internal static class AddressLogin
{
    public static Task<Reply> ShowAsync(Visit visit)
    {
        var person = PersonOf(visit, Addresses(visit).Find(visit["code"])) ?? throw RefuseUsedOrExpired(visit);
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

    private static LoginAddresses Addresses(Visit visit) => new(visit.Site.Layout, visit.Site.Time);

    private static Person? PersonOf(Visit visit, string? id) =>
        Array.Find(visit.Site.Identities.Read().Record.Users, user => user.Id == id) is { } found ? Person.Of(found) : null;

    private static RefusedException RefuseUsedOrExpired(Visit visit) =>
        LoginPages.Refuse(visit, BrowserSession.ByAddress, "This address was already used, or has expired. To get a new one, run: strongroom console login");
}
