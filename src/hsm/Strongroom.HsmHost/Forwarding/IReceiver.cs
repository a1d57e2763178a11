using Strongroom.Audit.Following;

namespace Strongroom.HsmHost.Forwarding;

/// <summary>A server to which events are forwarded.</summary>
internal interface IReceiver : IAsyncDisposable
{
    /// <summary>
    /// Sends events and heads in order. Completes when the receiver has acknowledged them. In protocols without acknowledgements, it
    /// completes when they are sent.
    /// </summary>
    /// <exception cref="IOException">The receiver did not accept the items. They will be sent again.</exception>
    Task SendAsync(IReadOnlyList<FollowedItem> items, CancellationToken cancel);
}
