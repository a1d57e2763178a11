namespace Strongroom.Client.Connections;

/// <summary>
/// The HSM has not yet seen a write that this client knows of, and did not execute the request. The client then asks another HSM. Callers
/// never see this exception.
/// </summary>
internal sealed class HsmBehindException(string message) : Exception(message);
