namespace Strongroom.AuditReceivers;

/// <summary>A server to which events are forwarded.</summary>
public interface IReceiver : IAsyncDisposable
{
    /// <summary>
    /// Sends events and heads in order. Completes when the receiver has acknowledged them. In protocols without acknowledgements, it
    /// completes when they are sent.
    /// </summary>
    /// <returns>Null if the receiver has rejected nothing.</returns>
    /// <exception cref="IOException">The receiver did not accept the items. They will be sent again.</exception>
    Task<Rejection?> SendAsync(IReadOnlyList<ForwardedMessage> items, CancellationToken cancel);

    /// <summary>Checks that the receiver would accept records, without sending any.</summary>
    /// <exception cref="IOException">It would not.</exception>
    Task ProbeAsync(CancellationToken cancel) => SendAsync([], cancel);

    /// <summary>Whether records that counted as sent may be lost. The next call sends them again, even if it has no items.</summary>
    bool MustRepeat => false;
}
