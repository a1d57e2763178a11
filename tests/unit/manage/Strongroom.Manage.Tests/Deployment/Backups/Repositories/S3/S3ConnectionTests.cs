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
}
