namespace Strongroom.CloudHsmCli.Configuration;

/// <summary>The certificate that a client presents to a cluster that requires mTLS, and its private key. Both are PEM files.</summary>
/// <param name="Certificate">The file with the certificate and the rest of its chain.</param>
/// <param name="Key">The file with the private key. Null if the key is in the certificate's file.</param>
internal sealed record MtlsFiles(string Certificate, string? Key)
{
    /// <summary>
    /// The names of the settings for these files. CloudHSM uses the first pair for mTLS, and the second pair for
    /// another TLS connection that does not exist here. Both pairs work here, and configure-cli writes the second.
    /// </summary>
    public static IReadOnlyList<(string Certificate, string Key)> Settings { get; } =
    [("client_cert_hsm_tls_path", "client_key_hsm_tls_path"), ("client_cert_path", "client_key_path")];

    /// <summary>Returns the files that a cluster's configuration names, or null if there are none.</summary>
    public static MtlsFiles? Of(JsonNode cluster) =>
        Settings
            .Where(names => (string?)cluster[names.Certificate] is { Length: > 0 })
            .Select(names => new MtlsFiles((string)cluster[names.Certificate]!, (string?)cluster[names.Key]))
            .FirstOrDefault();
}
