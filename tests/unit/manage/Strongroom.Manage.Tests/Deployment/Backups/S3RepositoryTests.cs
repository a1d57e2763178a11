using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;

namespace Strongroom.Manage.Tests.Deployment.Backups;

/// <summary>Backups in S3, against a server that keeps versions as S3's API reference describes it.</summary>
public sealed class S3RepositoryTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly List<(string Key, string Id, bool IsMarker)> _versions = [("p/a", "1", false), ("p/a", "2", false), ("p/a.json", "3", false)];
    private readonly List<string> _tokens = [];
    private readonly List<string> _batched = [];
    private bool _hasVersions = true;
    private bool _mayDeleteVersions = true;
    private string? _locked;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Delete_leaves_no_version_of_the_file(bool hasVersions)
    {
        // A bucket without versions needs no permission for them.
        _hasVersions = _mayDeleteVersions = hasVersions;
        await DeleteAsync();
        Assert.Equal("p/a.json", Assert.Single(_versions).Key);
    }

    [Fact]
    public async Task Delete_names_the_permissions_when_versions_remain_and_can_be_repeated()
    {
        _mayDeleteVersions = false;
        Assert.Contains("s3:DeleteObjectVersion", (await Assert.ThrowsAsync<DeletionRefusedException>(() => DeleteAsync())).Message, StringComparison.Ordinal);
        _mayDeleteVersions = true;
        await DeleteAsync();
        Assert.Equal("p/a.json", Assert.Single(_versions).Key);
    }

    [Fact]
    public async Task Requests_have_the_session_token_that_the_file_has_now()
    {
        _hasVersions = false;
        await DeleteAsync("aws_session_token = first");
        await DeleteAsync("aws_session_token = renewed");
        await DeleteAsync();
        Assert.Equal(["first", "renewed", ""], _tokens.Distinct());
    }

    // The version 1 is the newest.
    [Theory]
    [InlineData("1", "13")]
    [InlineData("2", "123")]
    public async Task Locked_file_stays_visible_until_it_can_be_deleted(string locked, string left)
    {
        _locked = locked;
        Assert.True((await Assert.ThrowsAsync<DeletionRefusedException>(() => DeleteAsync())).IsLocked);
        Assert.Equal(left, string.Concat(_versions.Select(version => version.Id)));

        _locked = null;
        await DeleteAsync();
        Assert.Equal("p/a.json", Assert.Single(_versions).Key);
    }

    [Fact]
    public async Task Batch_leaves_no_version_of_its_files()
    {
        _versions.AddRange([("p/b", "4", false), ("p/c", "5", false), ("p/c", "6", false), ("p/d", "7", false), ("p/e", "8", false)]);
        await UseRepositoryAsync("", repository => repository.DeleteAllAsync(["a", "b", "c", "d"], TestContext.Current.CancellationToken));
        Assert.Equal(["p/a.json", "p/e"], _versions.Select(version => version.Key));
        Assert.Equal(["4", "7"], _batched);
    }

    public void Dispose() => _folder.Dispose();

    private Task DeleteAsync(string moreCredentials = "") =>
        UseRepositoryAsync(moreCredentials, repository => repository.DeleteAsync("a", TestContext.Current.CancellationToken));

    private async Task UseRepositoryAsync(string moreCredentials, Func<IBackupRepository, Task> use)
    {
        var credentials = Path.Combine(_folder.Path, "credentials");
        await File.WriteAllTextAsync(
            credentials,
            $"[default]\naws_access_key_id = id\naws_secret_access_key = secret\n{moreCredentials}\n",
            TestContext.Current.CancellationToken
        );
        await using var server = await ScriptedServer.StartAsync(AnswerAsync);
        using var repository = BackupRepositories.Open(
            new RegionRecord(RegionRecord.CurrentFormat, "s3://bucket/p") { S3Endpoint = server.Url.ToString(), Credentials = credentials }
        );
        await use(repository);
    }

    private async Task DeleteBatchAsync(HttpContext http)
    {
        var request = await XDocument.LoadAsync(http.Request.Body, LoadOptions.None, http.RequestAborted);
        _batched.AddRange(request.Descendants().Where(element => element.Name.LocalName == "VersionId").Select(element => element.Value));
        var deleted = _versions.FindAll(version => _batched.Contains(version.Id));
        _versions.RemoveAll(deleted.Contains);
        await WriteAsync(http, 200, $"<DeleteResult>{string.Concat(deleted.Select(version => $"<Deleted><Key>{version.Key}</Key></Deleted>"))}</DeleteResult>");
    }

    private Task AnswerAsync(HttpContext http)
    {
        _tokens.Add(http.Request.Headers["X-Amz-Security-Token"].ToString());
        var (query, key) = (http.Request.Query, http.Request.Path.Value!["/bucket".Length..].TrimStart('/'));
        http.Response.StatusCode = StatusCodes.Status204NoContent;
        if (query.Count > 0 && !_mayDeleteVersions)
        {
            return WriteAsync(http, 403, "<Error><Code>AccessDenied</Code><Message>Access Denied</Message></Error>");
        }

        if (query["versionId"].ToString() == _locked)
        {
            return WriteAsync(http, 403, "<Error><Code>AccessDenied</Code><Message>Access Denied because object protected by object lock.</Message></Error>");
        }

        if (query.ContainsKey("delete"))
        {
            return DeleteBatchAsync(http);
        }

        if (query.ContainsKey("versions"))
        {
            return WriteAsync(http, 200, Page(query["prefix"].ToString(), query["version-id-marker"].ToString()));
        }

        if (query.TryGetValue("versionId", out var id) || !_hasVersions)
        {
            _versions.RemoveAll(version => version.Key == key && (!_hasVersions || version.Id == id));
        }
        else
        {
            _versions.Add((key, Guid.NewGuid().ToString("N"), true));
            http.Response.Headers["x-amz-delete-marker"] = "true";
        }

        return Task.CompletedTask;
    }

    // Each page has one version.
    private string Page(string prefix, string after)
    {
        var all = _versions.FindAll(version => version.Key.StartsWith(prefix, StringComparison.Ordinal));
        var index = all.FindIndex(version => version.Id == after) + 1;
        var (key, id, isMarker) = all[index];
        var element = isMarker ? "DeleteMarker" : "Version";
        return $"""
            <ListVersionsResult xmlns="http://s3.amazonaws.com/doc/2006-03-01/">
              <IsTruncated>{(
                index + 1 < all.Count ? "true" : "false"
            )}</IsTruncated><NextKeyMarker>{key}</NextKeyMarker><NextVersionIdMarker>{id}</NextVersionIdMarker>
              <{element}><Key>{key}</Key><VersionId>{id}</VersionId></{element}>
            </ListVersionsResult>
            """;
    }

    private static Task WriteAsync(HttpContext http, int status, string xml)
    {
        (http.Response.StatusCode, http.Response.ContentType) = (status, "application/xml");
        return http.Response.WriteAsync(xml, http.RequestAborted);
    }
}
