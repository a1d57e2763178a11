namespace Strongroom.WebConsole.Logins;

/// <summary>Temporary credentials for a person's programs. After a company login, the person has a role, and a role has no access keys.</summary>
internal static class SessionCredentials
{
    public const string Permission = "strongroom:CreateSessionCredentials";

    /// <summary>The card that offers temporary credentials after a company login. Null for an IAM user.</summary>
    public static Html? Offer(Visit visit)
    {
        var person = visit.Session.Person;
        var hint = Hint($"With these credentials, your programs act as {person.Name}. They end when you log out or switch your role.");
        var form = Form.Of("account/credentials", Form.Submit("Get temporary credentials"), hint);
        return When(person.SessionName is not null, Card("Credentials", form));
    }

    public static async Task<Reply> CreateAsync(Visit visit)
    {
        // The credentials must not outlive the session, even if the browser sends no more requests.
        var lifetimeEnd = visit.Session.Began + visit.Session.Lifetime;
        var idleEnd = visit.Site.Time.GetUtcNow().AddMinutes(visit.Site.Settings.IdleMinutes);
        var notAfter = idleEnd < lifetimeEnd ? idleEnd : lifetimeEnd;
        var issued = (await visit.CallAsync("strongroom", "CreateSessionCredentials", new() { ["NotAfter"] = notAfter.ToString("O") }))["Credentials"];
        visit.Site.Credentials.Add(visit.Session, issued.Text("AccessKeyId"), issued.Text("SessionToken"), notAfter);
        var variables = $"""
            export AWS_ACCESS_KEY_ID={issued.Text("AccessKeyId")}
            export AWS_SECRET_ACCESS_KEY={issued.Text("SecretAccessKey")}
            export AWS_SESSION_TOKEN={issued.Text("SessionToken")}
            """;
        return new Fragment(Join(Hint($"Paste these lines into your shell. They expire on {Time(issued.Moment("Expiration"))}."), Code(variables)));
    }
}
