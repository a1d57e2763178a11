using Microsoft.AspNetCore.Http;
using Microsoft.IdentityModel.Tokens;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Aws.Sts;
using Strongroom.Files;

namespace Strongroom.Aws.WebIdentity;

/// <summary>
/// Fetches the providers' keys, and shares them with the other servers. Strangers can't make it ask an issuer more than once in <see cref="MinPause"/>.
/// Thread-safe.
/// </summary>
public sealed class IssuerKeys(IdentityStore identities, TimeProvider time)
{
    internal static readonly TimeSpan MinPause = TimeSpan.FromSeconds(5);
    internal static readonly TimeSpan RefreshAfter = TimeSpan.FromMinutes(1);
    internal static readonly TimeSpan RewriteAfter = TimeSpan.FromMinutes(10);
    internal static readonly TimeSpan MaxAge = TimeSpan.FromHours(1);

    // How far another server's clock may be ahead.
    private static readonly TimeSpan Skew = TimeSpan.FromMinutes(5);

    // By PublishedKeys.Source. The dictionary is its own lock.
    private readonly Dictionary<string, Entry> _entries = [];

    /// <summary>Asks an issuer once. Returns why its keys can't be used, or null.</summary>
    public static async Task<string?> FindFetchFaultAsync(OidcProvider provider) =>
        provider.Keys is null ? (await FetchAsync(provider, earlier: null, TimeProvider.System)).Fault : null;

    /// <summary>Describes each provider whose last fetch on this server has failed.</summary>
    public (string Arn, string Text)[] ListFailures()
    {
        try
        {
            PruneProviders();
        }
        catch (Exception failed) when (failed is IdentityException or IOException or UnauthorizedAccessException)
        {
            // Other health checks report records that are missing or can't be read.
            return [];
        }

        lock (_entries)
        {
            var failing = _entries.Values.Select(entry => (entry.Provider, entry.Last?.Fault)).Where(entry => entry.Fault is not null);
            return [.. failing.Select(entry => (entry.Provider.Arn, $"this server gets no keys from {entry.Provider.Url}: {entry.Fault!.TrimEnd('.')}"))];
        }
    }

    /// <summary>Refreshes the keys until it is stopped. A slow issuer does not delay the others.</summary>
    /// <param name="canShare">Whether the KMS can store keys now. If not, writes would pile up in a queue.</param>
    /// <param name="onlyUsed">Whether an issuer is asked only after its first token has arrived.</param>
    public Task RunAsync(Func<bool> canShare, bool onlyUsed, CancellationToken stop) =>
        Background.RepeatAsync(
            MinPause,
            time,
            cancel =>
            {
                _ = StartDueFetches(onlyUsed);
                return canShare() ? Task.Run(ShareFetchedKeys, cancel) : Task.CompletedTask;
            },
            // Failures of the records are ignored here, because health checks report them.
            failed => failed is IdentityException or IOException or UnauthorizedAccessException,
            _ => { },
            stop
        );

    /// <summary>Begins the fetches that are due, and forgets deleted providers. The task ends with the last fetch.</summary>
    internal Task StartDueFetches(bool onlyUsed = false)
    {
        var providers = PruneProviders().Where(provider => !onlyUsed || HasFetchedFrom(provider));
        return Task.WhenAll(providers.Select(provider => FetchIfDue(provider, RefreshAfter).Next));
    }

    /// <summary>Writes fetched keys to the shared records if they are new, or if the stored copy is aging.</summary>
    internal void ShareFetchedKeys()
    {
        PublishedKeys[] fetched;
        lock (_entries)
        {
            fetched = [.. _entries.Values.Select(entry => entry.Last?.Published).OfType<PublishedKeys>().Where(IsCurrent)];
        }

        identities.Records.ChangeIfNeeded(Merge);

        RecordSet Merge(RecordSet records)
        {
            var merged = records.Without(PublishedKeys.Kind, keys => time.GetUtcNow() - keys.At > 2 * MaxAge);
            foreach (var newer in fetched.Where(keys => ShouldReplace(keys, records.Find(PublishedKeys.Kind, keys.Source))))
            {
                merged = merged.With(PublishedKeys.Kind, newer);
            }

            return merged;
        }
    }

    /// <param name="keyId">The token's key id. Empty matches any key. If no cached key matches, this waits for a fetch.</param>
    /// <exception cref="StsException">The issuer does not answer, and the key is not known.</exception>
    internal async Task<JsonWebKey[]> FindAsync(OidcProvider provider, string keyId, CancellationToken cancel)
    {
        if (provider.Keys is not null)
        {
            return PublishedKeys.Parse(provider.Keys);
        }

        var cached = CachedKeysOf(provider, FetchIfDue(provider, RefreshAfter).Last);
        if (cached.Any(key => keyId.Length == 0 || key.Kid == keyId))
        {
            return cached;
        }

        var attempt = await FetchIfDue(provider, MinPause).Next.WaitAsync(cancel);
        if (!attempt.IsAnswered)
        {
            var message = $"The keys of {provider.Url} can't be fetched";
            throw StsException.WithHiddenCause("IDPCommunicationError", StatusCodes.Status400BadRequest, message, attempt.Fault!);
        }

        return PublishedKeys.Parse(attempt.Published!.Keys);
    }

    private static async Task<Attempt> FetchAsync(OidcProvider provider, PublishedKeys? earlier, TimeProvider time)
    {
        var empty = new PublishedKeys(PublishedKeys.SourceOf(provider), Keys: null, time.GetUtcNow());
        string? answer = null;
        try
        {
            answer = await IssuerClient.FetchAsync(provider);
            var fetched = empty with { Keys = IssuerFiles.CheckKeys(answer) };
            return new Attempt(fetched, IsAnswered: true, time.GetTimestamp(), Fault: null);
        }
        catch (Exception failed)
        {
            // Never throw, because this task is not always awaited. If the issuer is down, keep the earlier keys.
            // If it answers without a usable key, it has withdrawn its keys, so drop them.
            var isAnswered = answer is not null;
            return new(isAnswered ? empty : earlier, isAnswered, time.GetTimestamp(), failed.Message);
        }
    }

    // Returns the providers that have no configured keys, and so need fetches. Drops the cache of all others.
    private OidcProvider[] PruneProviders()
    {
        var providers = Array.FindAll(identities.Read().Record.AllProviders(), provider => provider.Keys is null);
        lock (_entries)
        {
            foreach (var source in _entries.Keys.Except(providers.Select(PublishedKeys.SourceOf)).ToArray())
            {
                _entries.Remove(source);
            }
        }

        return providers;
    }

    private bool HasFetchedFrom(OidcProvider provider)
    {
        lock (_entries)
        {
            return _entries.ContainsKey(PublishedKeys.SourceOf(provider));
        }
    }

    // Starts a fetch, unless one is running or the last one ended less than `pause` ago. Does not wait for it.
    private Entry FetchIfDue(OidcProvider provider, TimeSpan pause)
    {
        var source = PublishedKeys.SourceOf(provider);
        lock (_entries)
        {
            var entry = _entries.GetValueOrDefault(source);
            if (entry is null || (entry.Next.IsCompleted && time.GetElapsedTime(entry.Last!.Ended) >= pause))
            {
                var last = entry?.Last;
                entry = new(provider, last, Task.Run(() => FetchAsync(provider, last?.Published, time)));
                _entries[source] = entry;
            }

            return entry;
        }
    }

    // Returns the newest unexpired keys. Keys from other servers are used only if this server got no answer.
    private JsonWebKey[] CachedKeysOf(OidcProvider provider, Attempt? last)
    {
        var shared = last is { IsAnswered: true } ? null : identities.Records.Read().Find(PublishedKeys.Kind, PublishedKeys.SourceOf(provider));
        PublishedKeys?[] both = [last?.Published, shared];
        return PublishedKeys.Parse(both.OfType<PublishedKeys>().Where(IsCurrent).MaxBy(keys => keys.At)?.Keys);
    }

    private bool IsCurrent(PublishedKeys keys) => keys.At > time.GetUtcNow() - MaxAge && keys.At < time.GetUtcNow() + Skew;

    // Changed keys are stored at once. Unchanged ones are stored again after a while, so that they don't expire.
    private bool ShouldReplace(PublishedKeys fetched, PublishedKeys? stored) =>
        stored is null || !IsCurrent(stored) || fetched.At - stored.At >= RewriteAfter || (fetched.At > stored.At && !fetched.HasSameKeys(stored));

    // Published is the last answer, also if this attempt got none.
    private sealed record Attempt(PublishedKeys? Published, bool IsAnswered, long Ended, string? Fault);

    private sealed record Entry(OidcProvider Provider, Attempt? Earlier, Task<Attempt> Next)
    {
        public Attempt? Last => Next.IsCompleted ? Next.Result : Earlier;
    }
}
