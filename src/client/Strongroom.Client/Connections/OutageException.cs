namespace Strongroom.Client.Connections;

/// <summary>No HSM has answered for <see cref="HsmClientOptions.ReachWithin"/>. So a call that is repeated gets no new time.</summary>
internal sealed class OutageException(string message) : IOException(message);
