using System.Collections.Concurrent;

namespace Strongroom.WebConsole.Logins;

/// <summary>All sessions, by the hash of their cookie. Their age is measured with a clock that can't be set.</summary>
internal sealed class BrowserSessions(TimeSpan idle, TimeProvider time)
{
    private const int MaxPerPerson = 20;

    private readonly ConcurrentDictionary<string, Entry> _all = new();

    public IEnumerable<BrowserSession> All => _all.Values.Where(entry => !HasExpired(entry)).Select(entry => entry.Session);

    /// <summary>Adds a session. If the person has too many, the oldest ones end.</summary>
    /// <returns>The value of the cookie.</returns>
    public async Task<string> BeginAsync(BrowserSession session)
    {
        var ofPerson = _all.Values.Where(entry => entry.Session.Person == session.Person);
        var surplus = ofPerson.OrderBy(entry => entry.Began).SkipLast(MaxPerPerson - 1);
        await EndAsync(surplus.Select(entry => entry.Session).ToList().Contains);
        var cookie = Secrets.New();
        _all[Secrets.Hash(cookie)] = new Entry(session, time.GetTimestamp()) { Used = time.GetTimestamp() };
        return cookie;
    }

    /// <param name="cookie">The value of the cookie. Null if the browser sent none.</param>
    /// <param name="isActivity">Whether the idle time begins again.</param>
    public BrowserSession? Find(string? cookie, bool isActivity)
    {
        if (cookie is null || !_all.TryGetValue(Secrets.Hash(cookie), out var entry) || HasExpired(entry))
        {
            return null;
        }

        if (isActivity)
        {
            entry.Used = time.GetTimestamp();
        }

        return entry.Session;
    }

    public Task EndExpiredAsync() => RemoveAsync(HasExpired);

    /// <summary>Ends sessions together with their logins to clusters.</summary>
    public Task EndAsync(Func<BrowserSession, bool> shouldEnd) => RemoveAsync(entry => shouldEnd(entry.Session));

    private bool HasExpired(Entry entry) => time.GetElapsedTime(entry.Used) >= idle || time.GetElapsedTime(entry.Began) >= entry.Session.Lifetime;

    private async Task RemoveAsync(Func<Entry, bool> shouldEnd)
    {
        var removed = _all.Where(pair => shouldEnd(pair.Value) && _all.TryRemove(pair)).Select(pair => pair.Value.Session).ToArray();
        var logouts = from session in removed from cluster in session.Clusters.Keys select session.LogOutOfClusterAsync(cluster);
        await Task.WhenAll(logouts);
    }

    private sealed record Entry(BrowserSession Session, long Began)
    {
        // Written by each request. If two write at once, either time is right.
        public long Used { get; set; }
    }
}
