using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.KeyManagement.Internal;
using Microsoft.Extensions.DependencyInjection;

namespace Strongroom.AspNetCore;

/// <summary>
/// Makes ASP.NET read its keys again when another replica has changed them. Replicas that start together each create a key. ASP.NET looks
/// for an unknown key only in its first two minutes, and then once a day (dotnet/aspnetcore, issue 28475).
/// </summary>
internal sealed class KeyRingWatch : IDisposable
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(1);

    // Neither is ever disposed. They have no handle and no timer.
    private readonly CancellationTokenSource _disposed = new();
    private volatile CancellationTokenSource _changed = new();

    public KeyRingWatch(IKeyManager keyManager, IServiceProvider services)
    {
        // A request can be the first user of the keys. The loop must not keep its AsyncLocal values alive.
        using var detached = ExecutionContext.SuppressFlow();
        _ = WatchAsync(keyManager, services);
    }

    /// <summary>Cancelled at the next change.</summary>
    public CancellationToken Changed => _changed.Token;

    public void Dispose() => _disposed.Cancel();

    private async Task WatchAsync(IKeyManager keyManager, IServiceProvider services)
    {
        HashSet<(Guid, bool)> lastKeys = [];
        var pause = FirstPause;
        while (true)
        {
            await Task.Delay(pause, _disposed.Token).ConfigureAwait(false);
            try
            {
                HashSet<(Guid, bool)> currentKeys = [.. keyManager.GetAllKeys().Select(key => (key.KeyId, key.IsRevoked))];
                if (!currentKeys.SetEquals(lastKeys))
                {
                    lastKeys = currentKeys;
                    pause = FirstPause / 2; // It is doubled below.
                    await Interlocked.Exchange(ref _changed, new()).CancelAsync().ConfigureAwait(false);
                }

                // ASP.NET needs two calls to load new keys: one starts the refresh, and a later one takes its result.
                // Calling in every round does both early, so that no request with a cookie of the new key fails.
                services.GetRequiredService<IKeyRingProvider>().GetCurrentKeyRing();
            }
            catch (Exception)
            {
                // The keys can be in any kind of store. The next round tries again.
            }

            pause = pause * 2 < MaxPause ? pause * 2 : MaxPause;
        }
    }
}
