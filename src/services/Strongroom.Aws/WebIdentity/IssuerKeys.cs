using Microsoft.AspNetCore.Http;
using Microsoft.IdentityModel.Tokens;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Sts;

namespace Strongroom.Aws.WebIdentity;

/// <summary>This server's cache of the providers' keys. Strangers can't make it ask an issuer more than once in <see cref="MinPause"/>. Thread-safe.</summary>
internal sealed class IssuerKeys(TimeProvider time)
{
    public static readonly TimeSpan MinPause = TimeSpan.FromSeconds(5),
        RefreshAfter = TimeSpan.FromMinutes(5),
        MaxAge = TimeSpan.FromHours(1);

    private const int MaxKept = 1000;

    // By the provider's id. The dictionary is its own lock.
    private readonly Dictionary<string, Entry> _entries = [];

    /// <param name="keyId">The key that a token names. If it is unknown, the issuer may have rotated its keys.</param>
    /// <exception cref="StsException">The issuer does not answer, and the cache lacks the key.</exception>
    public async Task<JsonWebKey[]> FindAsync(OidcProvider provider, string keyId, CancellationToken cancel)
    {
        var found = await Find(provider, keyId).WaitAsync(cancel);
        return found.Fault is null || Has(found, keyId, MaxAge)
            ? found.Keys
            : throw StsException.WithHiddenCause(
                "IDPCommunicationError",
                StatusCodes.Status400BadRequest,
                $"The keys of {provider.Url} can't be fetched",
                found.Fault
            );
    }

    private Task<Fetched> Find(OidcProvider provider, string keyId)
    {
        var source = provider.KeySource;
        lock (_entries)
        {
            var entry = _entries.GetValueOrDefault(provider.Id) is { } known && known.Source == source ? known : null;
            var last = entry is { Next.IsCompletedSuccessfully: true } ? entry.Next.Result : entry?.Last;
            if (last is not null && (Has(last, keyId, RefreshAfter) || time.GetElapsedTime(last.TriedAt) < MinPause))
            {
                return Task.FromResult(last);
            }

            if (entry is not { Next.IsCompleted: false })
            {
                if (_entries.Count >= MaxKept)
                {
                    _entries.Clear();
                }

                _entries[provider.Id] = entry = new(source, last, Task.Run(() => FetchAsync(provider, last)));
            }

            // During an outage of the issuer, callers with a known key don't wait for each further attempt.
            return last is { Fault: not null } && Has(last, keyId, MaxAge) ? Task.FromResult(last) : entry.Next;
        }
    }

    private bool Has(Fetched fetched, string keyId, TimeSpan maxAge) =>
        fetched.Keys.Any(key => keyId.Length == 0 || key.Kid == keyId) && time.GetElapsedTime(fetched.At) < maxAge;

    private async Task<Fetched> FetchAsync(OidcProvider provider, Fetched? last)
    {
        try
        {
            var keys = provider.Keys is { } stored ? IssuerFiles.ReadKeys(stored) : await IssuerClient.FetchAsync(provider);
            return new(keys, time.GetTimestamp(), time.GetTimestamp(), null);
        }
        catch (IdentityException failed)
        {
            return new(last?.Keys ?? [], last?.At ?? 0, time.GetTimestamp(), failed.Message);
        }
    }

    private sealed record Fetched(JsonWebKey[] Keys, long At, long TriedAt, string? Fault);

    private sealed record Entry(string Source, Fetched? Last, Task<Fetched> Next);
}
