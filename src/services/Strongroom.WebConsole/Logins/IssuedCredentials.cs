using System.Collections.Concurrent;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Sts;

namespace Strongroom.WebConsole.Logins;

/// <summary>Ends temporary credentials with the session that has requested them, however that session ends. Thread-safe.</summary>
internal sealed class IssuedCredentials(ConsoleCredentials credentials)
{
    // The newest credentials of each session. Ending them also ends the session's earlier ones.
    private readonly ConcurrentDictionary<BrowserSession, (string AccessKeyId, string SessionToken, DateTimeOffset Expires)> _newest = new();

    public void Add(BrowserSession session, string accessKeyId, string sessionToken, DateTimeOffset expires) =>
        _newest[session] = (accessKeyId, sessionToken, expires);

    public bool Has(BrowserSession session) => _newest.ContainsKey(session);

    /// <summary>Ends the credentials of all sessions that have ended. If the records can't be changed, the next call tries again.</summary>
    public void EndOrphaned(BrowserSessions sessions, DateTimeOffset now)
    {
        try
        {
            foreach (var issued in _newest.Where(entry => !sessions.All.Contains(entry.Key)))
            {
                if (issued.Value.Expires > now)
                {
                    credentials.End(issued.Value.AccessKeyId, issued.Value.SessionToken);
                }

                _newest.TryRemove(issued);
            }
        }
        catch (Exception failed) when (failed is IdentityException or IOException or UnauthorizedAccessException)
        {
            // The credentials stay listed, and a logout reports the failure.
        }
    }
}
