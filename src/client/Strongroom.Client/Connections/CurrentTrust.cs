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

    /// <summary>Returns whether there is a newer trust than the one that has refused a server.</summary>
    public async Task<bool> TryRenewAsync(ClusterTrust refusing, CancellationToken cancel)
    {
        if (_renew is not { } renew || _value != refusing)
        {
            return _value != refusing;
        }

        Task renewal;
        lock (_lock)
        {
            if (_renewal is null or { IsCompleted: true, Result.IsOver: true })
            {
                _renewal = OwnThreads.Start(() => RenewAsync(renew));
            }

            renewal = _renewal;
        }

        await renewal.WaitAsync(cancel).InContext();
        return _value != refusing;
    }

    // Returns when the next renewal may begin.
    private async Task<Deadline> RenewAsync(Func<CancellationToken, Task<ClusterTrust>> renew)
    {
        using var deadline = new CancellationTokenSource(RenewWithin, OwnThreads.Time);
        try
        {
            _value = await renew(deadline.Token).InContext();
        }
        catch (Exception)
        {
            // The call reports that the server is not trusted.
        }

        return new(PauseAfterRenewal);
    }
}
