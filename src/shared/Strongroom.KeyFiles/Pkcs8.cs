namespace Strongroom.KeyFiles;

/// <summary>The OIDs of key algorithms. Every private key is sent to the HSM as PKCS#8 (RFC 5958).</summary>
internal static class Pkcs8
{
    internal const string Rsa = "1.2.840.113549.1.1.1";
    internal const string RsaPss = "1.2.840.113549.1.1.10";
    internal const string Ec = "1.2.840.10045.2.1";
    internal const string Ed25519 = "1.3.101.112";
    internal const string X25519 = "1.3.101.110";
}
