namespace Strongroom.Tls;

/// <summary>libssl or the check of the client's certificate has refused the connection. A client that only disconnects does not cause this.</summary>
public sealed class TlsException(string message) : IOException(message);
