namespace Strongroom.Migration.KmipObjects;

/// <summary>How to reach a KMIP server.</summary>
/// <param name="Server">HOST or HOST:PORT.</param>
/// <param name="Folder">Contains ca.crt and client.pem.</param>
/// <param name="Name">The name in the server's certificate, if it is not the host.</param>
public sealed record KmipAddress(string Server, string Folder, string? Name = null);
