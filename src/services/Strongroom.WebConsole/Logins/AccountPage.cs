using Net.Codecrete.QrCodeGenerator;

namespace Strongroom.WebConsole.Logins;

/// <summary>The person's own login.</summary>
internal static class AccountPage
{
    public static Task<Reply> ShowAsync(Visit visit)
    {
        var session = visit.Session;
        var person = session.Person;
        var facts = Facts(
            ("Principal", Id(person.Arn)),
            ("Account", Id(person.Account)),
            ("Logged in", Below(Time(session.Began), $"with {session.Method}")),
            ("Region", visit.Region)
        );
        var body = Join(
            Card("This session", facts),
            person.SessionName is null ? Card("Password and authenticator app", LoginForm(visit)) : OtherRoles(session),
            SessionCredentials.Offer(visit)
        );
        return Task.FromResult<Reply>(new Page("Account", person.Name, body) { Commands = ["aws sts get-caller-identity"] });
    }

    public static async Task<Reply> SetLoginAsync(Visit visit)
    {
        var session = visit.Session;
        var password = visit.NewPassword();
        if (session.Person.SessionName is not null)
        {
            throw new RefusedException("Your company's identity provider has your password. Change it there.");
        }

        PasswordLogins.RequireStrong(password);
        if (NeedsCurrentPassword(visit) && !await VerifyCurrentLoginAsync(visit, session.Person.Id))
        {
            throw LoginPages.Refuse(visit, BrowserSession.ByPassword, LoginPages.WrongLogin, session.Person.Arn);
        }

        visit.Site.Passwords.Set(session.Person.Id, password, visit.IsSet("code") ? session.NewTotpKey : null, visit["code"]);
        session.NewTotpKey = Totp.NewKey();
        await visit.Site.Sessions.EndAsync(other => other.Person == session.Person && other != session);
        var keyState = visit.IsSet("code") ? "the new one" : "unchanged";
        return new Done("account", $"Your password is set. Your app's key is {keyState}. Your other sessions have ended.");
    }

    private static Html? OtherRoles(BrowserSession session)
    {
        var buttons =
            from role in session.Roles
            where role.Person != session.Person
            select Form.Button($"Switch to {role.Person.Arn.ShortName()}", To("account/role", ("id", role.Person.Id)));
        return When(session.Roles.Length > 1, Card("Your other roles", Actions([.. buttons])));
    }

    // After a login by one-time address, the current password is not needed: that is how a forgotten one is reset.
    private static bool NeedsCurrentPassword(Visit visit) => visit.Session.Method != BrowserSession.ByAddress;

    private static async Task<bool> VerifyCurrentLoginAsync(Visit visit, string userId) =>
        visit.Site.Attempts.TryCount(userId, address: "") && await LoginPages.CheckPasswordAsync(visit, userId, visit.Exact("current"), visit["current-code"]);

    private static Html LoginForm(Visit visit)
    {
        var person = visit.Session.Person;
        var key = Totp.ToBase32(visit.Session.NewTotpKey);
        var hasLogin = visit.Site.Passwords.Has(person.Id);
        var address = $"otpauth://totp/Strongroom:{Uri.EscapeDataString(person.Name)}?secret={key}&issuer=Strongroom";
        var app = Join(
            Facts(
                ("Scan this code with your authenticator app", QrImage(address)),
                ("Or type this key", H($"{Id(key)}<p>{Link(address, "Open it in an app on this device")}</p>"))
            ),
            Field.OneTimeCode("Code from the new key", "code", required: !hasLogin)
        );
        return Form.Of(
            "account/login",
            Form.Submit("Save login"),
            Hint(hasLogin ? "This form replaces your password." : "Set both to log in without a one-time address."),
            H($"""<input autocomplete="username" value="{person.Account}/{person.Name}" hidden>"""),
            When(
                NeedsCurrentPassword(visit),
                Join(Field.Password("Current password", "current"), Field.OneTimeCode("Code from your current key", "current-code"))
            ),
            Field.NewPassword($"At least {PasswordLogins.MinPasswordLength} characters."),
            hasLogin ? H($"<details><summary>Also replace the key in your authenticator app</summary>{app}</details>") : app
        );
    }

    // Scanners need dark modules and a light border, also in the dark theme.
    private static Html QrImage(string text)
    {
        const int Border = 4;
        var code = QrCode.EncodeText(text, QrCode.Ecc.Medium);
        var size = code.Size + (2 * Border);
        return $"""
            <svg role="img" aria-label="QR code of the key" width="{4 * size}" height="{4 * size}" viewBox="0 0 {size} {size}" shape-rendering="crispEdges">
            <rect width="100%" height="100%" fill="#fff"/><path d="{code.ToGraphicsPath(Border)}"/></svg>
            """;
    }
}
