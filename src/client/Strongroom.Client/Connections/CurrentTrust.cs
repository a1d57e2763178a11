namespace Strongroom.Client.Connections;

/// <summary>The trust of a client, as <see cref="ClusterTrust.RenewedBy"/> has last renewed it.</summary>
internal sealed class CurrentTrust(ClusterTrust first)
{
    private static readonly TimeSpan RenewWithin = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PauseAfterRenewal = TimeSpan.FromSeconds(1);

    private readonly Func<CancellationToken, Task<ClusterTrust>>? _renew = first.Renew;

    // Guards _renewal. Connections that fail at the same time share one.
    private readonly Lock _lock = new();
    private Task<Deadline>? _renewal;
    private volatile ClusterTrust _value = first;

    public ClusterTrust Value => _value;

    /// <summary>Renews the trust that has refused a server. Returns whether a newer trust exists afterwards.</summary>
    public async Task<bool> TryRenewAsync(ClusterTrust oldTrust, CancellationToken cancel)
    {
        if (_value != oldTrust)
        {
            return true; // Another call has already renewed it.
        }

        if (_renew is not { } renew)
        {
            return false;
        }

        Task renewal;
        lock (_lock)
        {
            var isPauseOver = _renewal is { IsCompleted: true, Result.IsOver: true };
            if (_renewal is null || isPauseOver)
            {
                _renewal = OwnThreads.Start(() => RenewAsync(renew));
            }

            renewal = _renewal;
        }

        await renewal.WaitAsync(cancel).InContext();
        return _value != oldTrust;
    }

    // Fetches the current trust. Returns the earliest time for the next renewal.
    private async Task<Deadline> RenewAsync(Func<CancellationToken, Task<ClusterTrust>> renew)
    {
        using var deadline = new CancellationTokenSource(RenewWithin, OwnThreads.Time);
        try
        {
            _value = await renew(deadline.Token).InContext();
        }
        catch (Exception)
        {
            // Keep the old trust. The program's call then reports that the server is not trusted.
        }

        return new(PauseAfterRenewal);
    }
}
