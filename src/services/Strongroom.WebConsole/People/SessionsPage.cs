using Strongroom.WebConsole.Logins;

namespace Strongroom.WebConsole.People;

/// <summary>The console sessions of the person's account.</summary>
internal static class SessionsPage
{
    public static async Task<Reply> ShowAsync(Visit visit)
    {
        var rows = ListAccountSessions(visit).OrderByDescending(session => session.Began).Select(session => Row(visit, session));
        var table = Table(["Person", "Logged in", "From", "Cluster logins", "Action"], rows, empty: "");
        var list = Card($"Sessions of account {visit.Session.Person.Account}", table);
        return new Page(PeoplePage.Section, PeoplePage.Section, Join(await PeoplePage.MenuAsync(visit, "Sessions"), list));
    }

    public static async Task<Reply> EndAsync(Visit visit)
    {
        var session = ListAccountSessions(visit).FirstOrDefault(session => session.Id == visit.Id)
            ?? throw new RefusedException("This session has already ended.");
        visit.EventDetails["UserName"] = session.Person.Name;
        await visit.Site.Sessions.EndAsync(other => other == session);
        return new Done("sessions", $"The session of {session.Person.Name} has ended.");
    }

    private static Html?[] Row(Visit visit, BrowserSession session)
    {
        var effect = Hint("Its cluster logins and waiting changes end too. The person can log in again.");
        var end = Form.Danger("End session", $"End this session of {session.Person.Name}?", To("sessions/end", session.Id), effect);
        var completedLogins = session.Clusters.Where(login => login.Value.Challenge is null);
        return
        [
            Below(session.Person.Name, session == visit.Session ? "this session" : ""),
            Below(Time(session.Began), $"with {session.Method}"),
            Id(session.Client),
            Join(completedLogins.Select(login => H($"<div>{login.Value.User} in {login.Key}</div>"))),
            When(session != visit.Session, end),
        ];
    }

    private static IEnumerable<BrowserSession> ListAccountSessions(Visit visit) =>
        visit.Site.Sessions.All.Where(session => session.Person.Account == visit.Session.Person.Account);
}
