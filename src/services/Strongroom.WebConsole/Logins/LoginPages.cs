namespace Strongroom.WebConsole.Logins;

/// <summary>Logins by one-time address and by password, and the logout.</summary>
internal static class LoginPages
{
    private const int MaxWaiting = 16;

    private static readonly TimeSpan DefaultLifetime = TimeSpan.FromHours(12);

    // Strangers can make the console hash passwords. So it hashes one at a time, and only a few requests may wait.
    private static readonly SemaphoreSlim Hashing = new(1),
        Queue = new(MaxWaiting);

    public static Html SessionEnded =>
        Notice(
            "warn",
            $"""<p>Your session has ended. Your input is still here. <a href="login" target="_blank">Log in in a new tab</a>, then try again.</p>"""
        );

    public static Task<Reply> ShowAsync(Visit visit)
    {
        var next = ("next", visit["next"]);
        var body = Join(
            When(visit.Site.Settings.Provider is not null, Actions(LinkButton(To("login/company", next), "Log in with your company account", "primary"))),
            Form.Of(
                To("login", next),
                Form.Submit("Log in"),
                Field.Text("User", "user", hint: "Outside the first account, type ACCOUNT/USER."),
                Field.Password("Password", "password"),
                Field.Text("Code from your authenticator app", "code")
            ),
            Hint("No password yet? Ask an administrator for a one-time address, or run this on the server:"),
            Code("strongroom console")
        );
        return Task.FromResult<Reply>(new Page("", "Log in", body));
    }

    public static async Task<Reply> WithAddressAsync(Visit visit)
    {
        var id = new LoginAddresses(visit.Site.Files, visit.Site.Time).Use(visit["code"]);
        var user = Array.Find(visit.Site.Identities.Read().Record.Users, user => user.Id == id)
            ?? throw Refuse(visit, BrowserSession.ByAddress, "This address was already used, or has expired. To get a new one, run: strongroom console");
        await BeginAsync(visit, Person.Of(user), BrowserSession.ByAddress, DefaultLifetime);
        return Continue("./");
    }

    public static async Task<Reply> WithPasswordAsync(Visit visit)
    {
        var record = visit.Site.Identities.Read().Record;
        var (account, name) = visit["user"].Split('/', 2) is [var first, var second] ? (first, second) : (record.Accounts[0], visit["user"]);
        var user = Array.Find(record.Users, user => user.Account == account && user.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
        await CheckPasswordAsync(visit, user?.Id, visit.Exact("password"), visit["code"]);
        await BeginAsync(visit, Person.Of(user!), BrowserSession.ByPassword, DefaultLifetime);
        return new Done(Inside(visit, visit["next"]));
    }

    public static async Task<Reply> LogOutAsync(Visit visit)
    {
        await visit.Site.Sessions.EndAsync(session => visit.IsLoggedIn && session == visit.Session);
        Cookies.Session.Delete(visit);
        return new Done("login");
    }

    /// <exception cref="RefusedException">The user, the password or the code is wrong.</exception>
    public static async Task CheckPasswordAsync(Visit visit, string? userId, string password, string code)
    {
        if (!await Queue.WaitAsync(0))
        {
            throw new RefusedException("Too many people are logging in. Try again in a moment.");
        }

        await Hashing.WaitAsync();
        try
        {
            if (!visit.Site.Passwords.Check(userId, password, code))
            {
                throw Refuse(
                    visit,
                    BrowserSession.ByPassword,
                    $"The user, the password or the code is wrong. Each code works once. After {PasswordLogins.MaxFailures} failures, wait {PasswordLogins.PauseMinutes} minutes."
                );
            }
        }
        finally
        {
            Hashing.Release();
            Queue.Release();
        }
    }

    /// <summary>Begins a session, which replaces the browser's previous one. A login that can't be written to the log of calls fails.</summary>
    public static async Task BeginAsync(Visit visit, Person person, string method, TimeSpan life)
    {
        var session = new BrowserSession(person, method, visit.Site.Time.GetUtcNow(), life) { Region = visit.Site.Region, Client = visit.Client };
        await visit.CallsOf(session).CallAsync("signin:ConsoleLogin", new() { ["Method"] = method }, session.Region, visit.Cancel);
        await visit.Site.Sessions.EndAsync(previous => visit.IsLoggedIn && previous == visit.Session);
        Cookies.Session.Write(visit, await visit.Site.Sessions.BeginAsync(session));
    }

    public static RefusedException Refuse(Visit visit, string method, string message)
    {
        visit.Site.Log.LoginRefused(method, visit.Client);
        return new RefusedException(message);
    }

    public static Page Continue(string address) => new("", "Logging in", $"<p>{Link(address, "Continue")}</p>") { Continues = address };

    /// <summary>Returns the address at which a login ends. An address outside the console is replaced by that of the overview.</summary>
    public static string Inside(Visit visit, string next) =>
        visit.Site.Settings.PublicAddress is var own
        && Uri.TryCreate(own, next, out var wanted)
        && wanted.AbsoluteUri.StartsWith(own.AbsoluteUri, StringComparison.Ordinal)
            ? wanted.AbsoluteUri
            : own.AbsoluteUri;
}
