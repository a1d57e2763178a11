namespace Strongroom.AuditReceivers;

/// <summary>A server to which events are forwarded.</summary>
public interface IReceiver : IAsyncDisposable
{
    /// <summary>
    /// Sends events and heads in order. Completes when the receiver has acknowledged them. In protocols without acknowledgements, it
    /// completes when they are sent.
    /// </summary>
    /// <exception cref="IOException">The receiver did not accept the items. They will be sent again.</exception>
    Task SendAsync(IReadOnlyList<ForwardedMessage> items, CancellationToken cancel);
}
