using Microsoft.AspNetCore.Http;
using Strongroom.Deployment.Backups.Repositories;

namespace Strongroom.Manage.Tests.Deployment.Backups;

/// <summary>An S3 server on the loopback address, and the settings of the repository s3://bucket/p on it.</summary>
internal sealed class BucketServer(ScriptedServer server) : IAsyncDisposable
{
    public RegionRecord Settings =>
        new(RegionRecord.FormatWithKey, "s3://bucket/p")
        {
            S3Endpoint = server.Url.ToString(),
            S3AccessKey = "id",
            S3Secret = "secret",
        };

    public static async Task<BucketServer> StartAsync(RequestDelegate answer) => new(await ScriptedServer.StartAsync(answer));

    /// <summary>Returns a bucket with the files of a repository in a folder.</summary>
    public static TestBucket CopyOf(RegionRecord repository)
    {
        var bucket = new TestBucket();
        foreach (var file in Directory.GetFiles(repository.Store))
        {
            bucket.Objects[$"p/{Path.GetFileName(file)}"] = File.ReadAllBytes(file);
        }

        return bucket;
    }

    public ValueTask DisposeAsync() => server.DisposeAsync();
}
