namespace Strongroom.WebConsole.Logins;

/// <summary>The person's own login.</summary>
internal static class AccountPage
{
    public static Task<Reply> ShowAsync(Visit visit)
    {
        var (session, person) = (visit.Session, visit.Session.Person);
        var facts = Facts(
            ("Principal", Id(person.Arn)),
            ("Account", Id(person.Account)),
            ("Logged in", Below(Time(session.Began), $"with {session.Method}")),
            ("Region", visit.Region)
        );
        var body = Join(
            Card("This session", facts),
            person.SessionName is null ? Card("Password and authenticator app", LoginForm(visit)) : null
        );
        return Task.FromResult<Reply>(new Page("Account", person.Name, body) { Commands = ["aws sts get-caller-identity"] });
    }

    public static async Task<Reply> SetLoginAsync(Visit visit)
    {
        var (session, password) = (visit.Session, visit.NewPassword());
        if (session.Person.SessionName is not null)
        {
            throw new RefusedException("Your company's identity provider has your password. Change it there.");
        }

        if (NeedsCurrent(visit))
        {
            await LoginPages.CheckPasswordAsync(visit, session.Person.Id, visit.Exact("current"), visit["current-code"]);
        }

        visit.Site.Passwords.Set(session.Person.Id, password, session.NewTotpKey, visit["code"]);
        session.NewTotpKey = Totp.NewKey();
        await visit.Site.Sessions.EndAsync(other => other.Person == session.Person && other != session);
        return new Done("account", "Your password and authenticator app are set. Your other sessions have ended.");
    }

    // A one-time address is also the way to replace a forgotten password.
    private static bool NeedsCurrent(Visit visit) => visit.Session.Method != BrowserSession.ByAddress;

    private static Html LoginForm(Visit visit)
    {
        var (person, key) = (visit.Session.Person, Totp.TextOf(visit.Session.NewTotpKey));
        return Form.Of(
            "account/login",
            Form.Submit("Save login"),
            Hint(
                visit.Site.Passwords.Has(person.Id)
                    ? "You have a password. This form replaces it and the key in your app."
                    : "Set both to log in without a one-time address."
            ),
            When(NeedsCurrent(visit), Join(Field.Password("Current password", "current"), Field.Text("Code from your current key", "current-code"))),
            Field.NewPassword($"At least {PasswordLogins.MinPasswordLength} characters."),
            Facts(("Add this key to your authenticator app", Id(key))),
            H(
                $"<p>{Link($"otpauth://totp/Strongroom:{Uri.EscapeDataString(person.Name)}?secret={key}&issuer=Strongroom", "Open the key in an app on this device")}</p>"
            ),
            Field.Text("Code from the new key", "code")
        );
    }
}
