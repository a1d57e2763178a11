using System.Net;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Deployment.Servers.KmipServing;

namespace Strongroom.AdminCli.Tests.Servers;

public sealed class KmipSettingsTests
{
    [Theory]
    [InlineData("pykmip", "certfile=/a'b\"%%/client.crt")]
    [InlineData("mongodb", "clientCertificateFile: \"/client.pem\"")]
    [InlineData("percona-mysql", "\"client_ca\": \"/a'b\\\"%/client.crt\"")]
    [InlineData("pg_tde", "kmip_cert_path => '/a''b\"%/client.crt'")]
    public void Paths_are_quoted_as_the_product_needs(string product, string line) =>
        Assert.Contains(
            line,
            new KmipConfiguration("host", 5696, "/ca.crt", "/a'b\"%/client.crt", "/client.key", "/client.pem").LinesFor(product),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("https://127.0.0.1:2226", true)]
    [InlineData("https://127.0.0.2:2226", false)]
    [InlineData(null, false)]
    public void Commands_use_the_shells_credentials_only_for_the_same_deployment(string? url, bool isUsed)
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder.Path);
        new EndpointSetup(layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        Dictionary<string, string?> shell = new()
        {
            ["AWS_ENDPOINT_URL"] = url,
            ["AWS_ACCESS_KEY_ID"] = "own",
            ["AWS_SECRET_ACCESS_KEY"] = "secret",
        };

        if (!isUsed)
        {
            Assert.Throws<RefusalException>(() => EndpointEnvironment.KmsAccessOf(layout, shell.GetValueOrDefault));
            return;
        }

        var access = EndpointEnvironment.KmsAccessOf(layout, shell.GetValueOrDefault);

        Assert.Equal(("own", "127.0.0.1"), (access.AccessKeyId, access.Endpoint.Host));
    }
}
