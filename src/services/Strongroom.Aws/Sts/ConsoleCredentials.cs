using System.Globalization;
using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;

namespace Strongroom.Aws.Sts;

/// <summary>
/// Issues temporary credentials for the role session of a person who has logged in to the console through an identity provider. No access key
/// began such a session, so it ends when it expires, when its role is deleted, or by <see cref="End"/>. It can't begin other sessions.
/// </summary>
public sealed class ConsoleCredentials(IdentityStore identities, TimeProvider time)
{
    /// <summary>In place of the access key that began a session.</summary>
    internal const string ParentKeyId = SessionTokens.KeyPrefix + "CONSOLE";

    private static readonly TimeSpan MaxLifetime = TimeSpan.FromHours(1);

    // Much longer than the credentials last, because the machines' clocks can differ.
    private static readonly TimeSpan KeepEnded = TimeSpan.FromDays(1);

    private readonly SessionTokens _sessions = new(identities);

    /// <param name="call">A call of the console. Its member NotAfter says when the console's session ends.</param>
    /// <exception cref="AwsException">The caller is a user, or the session has ended.</exception>
    public JsonObject Issue(AwsCall call)
    {
        var caller = call.Caller;
        var now = time.GetUtcNow();
        var role = Array.Find(identities.Read().Record.AllRoles(), candidate => candidate.Id == caller.PrincipalId);
        if (role is null || caller.SessionBegan is not { } began)
        {
            throw new AwsException("ValidationException", "The console issues temporary credentials only after a company login. Use an access key.");
        }

        var notAfter = DateTimeOffset.Parse(call.Input.Text("NotAfter"), CultureInfo.InvariantCulture);
        var expires = new[] { notAfter, now + MaxLifetime, began.AddSeconds(role.LongestSession) }.Min();
        if (expires <= now)
        {
            throw new AwsException("ValidationException", "Your session is older than its role allows. Log in again.");
        }

        // The issue time is the time of the login, so a denial by aws:TokenIssueTime covers both or neither.
        var sessionName = caller.UserId.Split(':', 2)[1];
        var (session, token) = _sessions.Issue(ParentKeyId, began, expires - began, role.Id, sessionName);
        return new JsonObject { ["Credentials"] = StsProtocol.DescribeCredentials(session, token) };
    }

    /// <summary>Ends these credentials, and all others of the same login, on all machines.</summary>
    /// <exception cref="IdentityException">The deployment's records can't be changed now.</exception>
    public void End(string accessKeyId, string sessionToken)
    {
        if (_sessions.Open(sessionToken, accessKeyId) is not { } session)
        {
            return;
        }

        var ended = new EndedConsoleSession(EndedConsoleSession.IdOf(session), time.GetUtcNow());
        bool IsObsolete(EndedConsoleSession old) => ended.Ended - old.Ended > KeepEnded;
        identities.Records.Change(all => all.Without(EndedConsoleSession.Kind, IsObsolete).With(EndedConsoleSession.Kind, ended));
    }
}
