using Strongroom.Aws.Delegation;
using Strongroom.Files;

namespace Strongroom.WebConsole.Logins;

/// <summary>The login by password, the logout, and the steps that all logins share.</summary>
internal static class LoginPages
{
    private const int MaxWaiting = 16;

    private static readonly TimeSpan DefaultLifetime = TimeSpan.FromHours(12);

    // Strangers can make the console hash passwords. So it hashes one at a time, and only a few requests may wait.
    private static readonly SemaphoreSlim Hashing = new(1);
    private static readonly SemaphoreSlim WaitingSlots = new(MaxWaiting);

    public static string WrongLogin =>
        $"The user, the password or the code is wrong. Each code works once. After {PasswordLogins.MaxFailures} failures, wait {PasswordLogins.PauseMinutes} minutes.";

    public static Html SessionEnded =>
        Notice(
            "warn",
            $"""<p>Your session has ended. Your input is still here. <a href="login" target="_blank">Log in in a new tab</a>, then try again.</p>"""
        );

    public static Task<Reply> ShowAsync(Visit visit)
    {
        // Another login would end this session's cluster logins and waiting changes.
        if (visit.IsLoggedIn)
        {
            return Task.FromResult<Reply>(new Done(UrlAfterLogin(visit, visit["next"])));
        }

        var next = ("next", visit["next"]);
        var body = Join(
            When(visit.Site.Settings.Provider is not null, Actions(LinkButton(To("login/company", next), "Log in with your company account", "primary"))),
            Form.Of(
                To("login", next),
                Form.Submit("Log in"),
                Field.Text("User", "user", hint: "Outside the first account, type ACCOUNT/USER.", autocomplete: "username"),
                Field.Password("Password", "password"),
                Field.OneTimeCode("Code from your authenticator app", "code")
            ),
            Hint("No password yet? Ask an administrator for a one-time address, or run this on the server:"),
            Code("strongroom console login")
        );
        return Task.FromResult<Reply>(new Page(Section: "", "Log in", body));
    }

    public static async Task<Reply> LogInWithPasswordAsync(Visit visit)
    {
        var record = visit.Site.Identities.Read().Record;
        var parts = visit["user"].Split('/', 2);
        var account = parts.Length == 2 ? parts[0] : record.Accounts[0];
        var name = parts[^1];
        var user = Array.Find(record.Users, user => user.Account == account && user.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
        var person = user is null ? null : Person.Of(user);
        if (!visit.Site.Attempts.TryCount($"{account}/{name}", visit.Client))
        {
            throw Refuse(visit, BrowserSession.ByPassword, WrongLogin, person?.Arn);
        }

        if (!await CheckPasswordAsync(visit, user?.Id, visit.Exact("password"), visit["code"]))
        {
            // An unknown name could be a password, so it is not logged. Waiting for the log would reveal known names.
            if (person is not null)
            {
                LogRefusalLater(visit, person);
            }

            throw Refuse(visit, BrowserSession.ByPassword, WrongLogin, person?.Arn);
        }

        visit.Site.Attempts.Forget($"{account}/{name}", visit.Client);
        await BeginSessionAsync(visit, person!, BrowserSession.ByPassword);
        return new Done(UrlAfterLogin(visit, visit["next"]));
    }

    private static void LogRefusalLater(Visit visit, Person person)
    {
        var calls = visit.CallsOf(NewSession(visit, person, BrowserSession.ByPassword, TimeSpan.Zero));
        var outcome = new OperationOutcome("ConsoleLogin", [], "LoginRefused", "The password or the code is wrong, or the user must wait.");
        var input = new JsonObject { ["Method"] = BrowserSession.ByPassword };
        _ = Task.Run(() => calls.RunOperationAsync("signin:ConsoleLogin", permission: null, input, visit.Site.Region, () => Task.FromResult(outcome)));
    }

    public static async Task<Reply> LogOutAsync(Visit visit)
    {
        var endedSession = visit.IsLoggedIn ? visit.Session : null;
        await visit.Site.Sessions.EndAsync(session => session == endedSession);
        Cookies.Session.Delete(visit);
        if (visit.Site.Settings.Provider is not null)
        {
            Cookies.LoggedOut.Write(visit, "yes");
        }

        // The logout stays in effect even if it can't be logged, so a failure is ignored.
        var logging = endedSession is null
            ? Task.CompletedTask
            : visit.CallsOf(endedSession).CallAsync("signin:ConsoleLogout", [], endedSession.Region, visit.Cancel);
        await logging.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // End the session's temporary credentials, and tell the person if that failed.
        visit.Site.Credentials.EndOrphaned(visit.Site.Sessions, visit.Site.Time.GetUtcNow());
        if (endedSession is not null && visit.Site.Credentials.Has(endedSession))
        {
            throw new RefusedException(
                "You are logged out, but your temporary credentials still work, because this machine can't store changes. The console keeps trying to end them."
            );
        }

        return new Done("login");
    }

    public static async Task<bool> CheckPasswordAsync(Visit visit, string? userId, string password, string code)
    {
        if (!await WaitingSlots.WaitAsync(millisecondsTimeout: 0))
        {
            throw new RefusedException("Too many people are logging in. Try again in a moment.");
        }

        using var queued = new EnteredSemaphore(WaitingSlots);
        await Hashing.WaitAsync();
        using var hashing = new EnteredSemaphore(Hashing);
        return visit.Site.Passwords.Check(userId, password, code);
    }

    /// <summary>Begins a session, which replaces the browser's previous one. A login that can't be written to the trail fails.</summary>
    public static async Task<BrowserSession> BeginSessionAsync(Visit visit, Person person, string method, TimeSpan? life = null)
    {
        var session = NewSession(visit, person, method, life ?? DefaultLifetime);
        await visit.CallsOf(session).CallAsync("signin:ConsoleLogin", new() { ["Method"] = method }, session.Region, visit.Cancel);
        await visit.Site.Sessions.EndAsync(previous => visit.IsLoggedIn && previous == visit.Session);
        var sessionCookie = await visit.Site.Sessions.BeginAsync(session);
        Cookies.Session.Write(visit, sessionCookie);
        return session;
    }

    public static RefusedException Refuse(Visit visit, string method, string message, string? user = null)
    {
        visit.Site.Log.LoginRefused(method, visit.Client, user ?? "unknown");
        return new RefusedException(message);
    }

    /// <summary>Returns the URL to open after a login: next if it is inside the console, else the overview.</summary>
    public static string UrlAfterLogin(Visit visit, string next)
    {
        var console = visit.Site.Settings.PublicAddress;
        return Uri.TryCreate(console, next, out var wanted) && wanted.AbsoluteUri.StartsWith(console.AbsoluteUri, StringComparison.Ordinal)
            ? wanted.AbsoluteUri
            : console.AbsoluteUri;
    }

    public static BrowserSession NewSession(Visit visit, Person person, string method, TimeSpan life) =>
        new(person, method, visit.Site.Time.GetUtcNow(), life) { Region = visit.Site.Region, Client = visit.Client };
}
