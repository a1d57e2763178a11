using Strongroom.Deployment.Servers.KmipServing;

namespace Strongroom.Manage.Tests.Deployment.Servers.KmipServing;

public sealed class KmipConfigurationTests
{
    [Theory]
    [InlineData("generic", "Server: H Port: 7 CA of the server: A Client certificate: C Private key: K Certificate and key: B")]
    [InlineData("pykmip", "[client] host=H port=7 certfile=C keyfile=K ca_certs=A cert_reqs=CERT_REQUIRED ssl_version=PROTOCOL_TLS")]
    [InlineData("mongodb", "security: enableEncryption: true kmip: serverName: \"H\" port: 7 serverCAFile: \"A\" clientCertificateFile: \"B\"")]
    [InlineData("percona-mysql", """{ "server_addr": "H", "server_port": "7", "client_ca": "C", "client_key": "K", "server_ca": "A" }""")]
    [InlineData(
        "pg_tde",
        "SELECT pg_tde_add_global_key_provider_kmip( provider_name => 'strongroom', kmip_host => 'H', kmip_port => 7, "
            + "kmip_cert_path => 'C', kmip_key_path => 'K', kmip_ca_path => 'A');"
    )]
    [InlineData(
        "ceph",
        "rgw crypt s3 kms backend = kmip rgw crypt kmip addr = H:7 rgw crypt kmip ca path = A rgw crypt kmip client cert = C rgw crypt kmip client key = K"
    )]
    public void Each_product_gets_each_value_in_its_setting(string product, string words)
    {
        var lines = new KmipConfiguration("H", 7, "A", "C", "K", "B").LinesFor(product);

        Assert.Equal(words, string.Join(' ', lines.Replace('\n', ' ').Split(' ', StringSplitOptions.RemoveEmptyEntries)));
    }

    [Theory]
    [InlineData("mongodb", "mongod.conf")]
    [InlineData("percona-mysql", "component_keyring_kmip.cnf")]
    [InlineData("pg_tde", "psql")]
    [InlineData("ceph", "ceph.conf")]
    public void Each_product_is_offered_and_names_its_own_file(string product, string place)
    {
        Assert.Contains(product, KmipConfiguration.Products);
        Assert.EndsWith(place, KmipConfiguration.PlaceFor(product));
    }
}
