using System.Net;
using System.Net.Security;
using Strongroom.Aws.Tls;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Repositories.S3;

namespace Strongroom.Manage.Tests.Deployment.Backups.Repositories.S3;

public sealed class S3ConnectionTests
{
    [Fact]
    public async Task Requests_have_the_bucket_in_the_path_the_region_of_the_settings_and_no_CRC()
    {
        List<string> requests = [];
        await using var server = await BucketServer.StartAsync(async context =>
        {
            await context.Request.Body.CopyToAsync(Stream.Null, context.RequestAborted);
            var scope = context.Request.Headers.Authorization.ToString().Split('/');
            var checksums = context.Request.Headers.Keys.Where(name => name.Contains("checksum", StringComparison.OrdinalIgnoreCase));
            requests.Add($"{context.Request.Method} {context.Request.Path} {scope[0].Split('=')[1]} {scope[2]}{string.Concat(checksums)}");
            context.Response.ContentLength = 0;
        });
        using var connection = new S3Connection(server.Settings with { S3Region = "xx-east-2" });

        await connection.Client.PutObjectAsync(
            new()
            {
                BucketName = "bucket",
                Key = "a",
                ContentBody = "content",
            },
            BackupSite.Cancel
        );
        using var read = await connection.Client.GetObjectAsync("bucket", "b", BackupSite.Cancel);

        Assert.Equal(["PUT /bucket/a id xx-east-2", "GET /bucket/b id xx-east-2"], requests);
    }

    // This test sends no request.
    [Fact]
    public void Client_without_an_endpoint_is_for_the_region_of_the_settings()
    {
        var settings = new RegionRecord(RegionRecord.FormatWithKey, "s3://bucket/p")
        {
            S3Region = "eu-west-3",
            S3AccessKey = "id",
            S3Secret = "secret",
        };

        using var connection = new S3Connection(settings);

        Assert.Equal("eu-west-3", connection.Client.Config.RegionEndpoint.SystemName);
    }

    [Fact]
    public async Task Server_is_trusted_with_a_certificate_from_the_CA_in_the_settings()
    {
        using var authority = new TestAuthority("storage");
        using var certificate = authority.IssueServer(IPAddress.Loopback);
        var context = SslStreamCertificateContext.Create(certificate, null, offline: true);
        var bucket = new TestBucket();
        bucket.Objects["p/a"] = [1, 2];
        await using var server = await ScriptedServer.StartAsync(bucket.AnswerAsync, new TlsServer(() => context));
        var settings = new RegionRecord(RegionRecord.FormatWithKey, "s3://bucket/p")
        {
            S3Endpoint = $"https://127.0.0.1:{server.Url.Port}",
            S3AccessKey = "id",
            S3Secret = "secret",
            S3Authorities = authority.Pem,
        };
        using var repository = new S3Repository(settings);

        Assert.Equal(new byte[] { 1, 2 }, await repository.ReadSmallAsync("a", null, BackupSite.Cancel));
    }
}
