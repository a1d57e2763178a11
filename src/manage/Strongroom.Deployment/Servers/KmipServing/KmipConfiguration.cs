using System.Text.Encodings.Web;
using System.Text.Json;

namespace Strongroom.Deployment.Servers.KmipServing;

/// <summary>The server's address and the paths of a client's files, in the form that each product reads.</summary>
/// <param name="Both">The file with the certificate and its key.</param>
public sealed record KmipConfiguration(string Host, int Port, string Authority, string Certificate, string Key, string Both)
{
    public const string Generic = "generic";

    private static readonly Dictionary<string, (string Place, Func<KmipConfiguration, string> Lines)> Table = new()
    {
        [Generic] = ("the client's settings for its key server", one => $"""
                Server:               {one.Host}
                Port:                 {one.Port}
                CA of the server:     {one.Authority}
                Client certificate:   {one.Certificate}
                Private key:          {one.Key}
                Certificate and key:  {one.Both}
                """),
        ["pykmip"] = ("pykmip.conf", one => $"""
                [client]
                host={one.Host}
                port={one.Port}
                certfile={one.Certificate}
                keyfile={one.Key}
                ca_certs={one.Authority}
                cert_reqs=CERT_REQUIRED
                ssl_version=PROTOCOL_TLS
                """.Replace("%", "%%", StringComparison.Ordinal)),
        ["mongodb"] = ("mongod.conf", one => $"""
                security:
                  enableEncryption: true
                  kmip:
                    serverName: {QuoteJson(one.Host)}
                    port: {one.Port}
                    serverCAFile: {QuoteJson(one.Authority)}
                    clientCertificateFile: {QuoteJson(one.Both)}
                """),

        // Percona calls the client's certificate client_ca.
        ["percona-mysql"] = ("component_keyring_kmip.cnf", one => $$"""
                {
                  "server_addr": {{QuoteJson(one.Host)}},
                  "server_port": "{{one.Port}}",
                  "client_ca": {{QuoteJson(one.Certificate)}},
                  "client_key": {{QuoteJson(one.Key)}},
                  "server_ca": {{QuoteJson(one.Authority)}}
                }
                """),

        // The arguments are named, because their order differs between versions.
        ["pg_tde"] = ("psql", one => $"""
                SELECT pg_tde_add_global_key_provider_kmip(
                  provider_name => 'strongroom',
                  kmip_host => {QuoteSql(one.Host)},
                  kmip_port => {one.Port},
                  kmip_cert_path => {QuoteSql(one.Certificate)},
                  kmip_key_path => {QuoteSql(one.Key)},
                  kmip_ca_path => {QuoteSql(one.Authority)});
                """),
        ["ceph"] = ("the gateway's section of ceph.conf", one => $"""
                rgw crypt s3 kms backend = kmip
                rgw crypt kmip addr = {one.Host}:{one.Port}
                rgw crypt kmip ca path = {one.Authority}
                rgw crypt kmip client cert = {one.Certificate}
                rgw crypt kmip client key = {one.Key}
                """),
    };

    public static IEnumerable<string> Products => Table.Keys;

    /// <summary>Returns where the user enters the configuration lines for a product.</summary>
    public static string PlaceFor(string product) => Table[product].Place;

    public string LinesFor(string product) => Table[product].Lines(this);

    private static string QuoteJson(string text) => $"\"{JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";

    private static string QuoteSql(string text) => $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";
}
