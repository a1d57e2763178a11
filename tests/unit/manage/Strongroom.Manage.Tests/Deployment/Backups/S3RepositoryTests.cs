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

    [Theory]
    [InlineData(null, null)]
    [InlineData("aws:kms", "key-1")]
    public async Task Upload_has_the_encryption_and_the_signature_of_the_settings(string? encryption, string? kmsKey)
    {
        var (bucket, headers) = (new TestBucket(), new List<string>());
        await using var server = await BucketServer.StartAsync(http =>
        {
            string[] names = ["x-amz-server-side-encryption", "x-amz-server-side-encryption-aws-kms-key-id", "Authorization"];
            headers.AddRange(names.Select(name => http.Request.Headers[name].ToString()));
            return bucket.AnswerAsync(http);
        });
        using var repository = BackupRepositories.Open(server.Settings with { S3Region = "eu-west-1", S3Encryption = encryption, S3KmsKey = kmsKey });

        await repository.UploadAsync("a", "content"u8.ToArray(), BackupSite.Cancel);

        Assert.Equal("content"u8.ToArray(), bucket.Objects["p/a"]);
        Assert.Equal((encryption ?? "", kmsKey ?? ""), (headers[0], headers[1]));
        Assert.Matches(@"Credential=id/\d+/eu-west-1/s3/", headers[2]);

        bucket.Fault = "locks";
        await Assert.ThrowsAsync<OverwriteRefusedException>(() => repository.UploadAsync("a", "other"u8.ToArray(), BackupSite.Cancel));
    }

    [Fact]
    public async Task Earlier_versions_are_listed_without_delete_markers_and_can_be_read()
    {
        const string Listing = """
            <ListVersionsResult>
              <Version><Key>p/a</Key><VersionId>2</VersionId><IsLatest>true</IsLatest><Size>5</Size><LastModified>2030-01-02T00:00:00Z</LastModified></Version>
              <Version><Key>p/a</Key><VersionId>1</VersionId><IsLatest>false</IsLatest><Size>4</Size><LastModified>2030-01-01T00:00:00Z</LastModified></Version>
              <DeleteMarker><Key>p/b</Key><VersionId>3</VersionId><IsLatest>true</IsLatest></DeleteMarker>
            </ListVersionsResult>
            """;
        await using var server = await BucketServer.StartAsync(http =>
            WriteAsync(http, 200, http.Request.Query.ContainsKey("versions") ? Listing : $"version {http.Request.Query["versionId"]}")
        );
        using var repository = BackupRepositories.Open(server.Settings);

        StoredFile[] expected = [new("a", 5, BackupSite.Now.AddDays(1)), new("a", 4, BackupSite.Now, "1")];
        Assert.Equal(expected, (await repository.ListAsync(withVersions: true, BackupSite.Cancel)).ToArray());
        Assert.Equal("version 1"u8.ToArray(), await repository.ReadSmallAsync("a", "1", BackupSite.Cancel));
    }

    [Fact]
    public async Task Listing_follows_its_pages_and_fails_when_they_do_not_end()
    {
        var ends = true;
        await using var server = await BucketServer.StartAsync(http =>
        {
            var token = http.Request.Query["continuation-token"].ToString();
            var more = ends && token == "next" ? "" : "<IsTruncated>true</IsTruncated><NextContinuationToken>next</NextContinuationToken>";
            return WriteAsync(http, 200, $"<ListBucketResult>{more}<Contents><Key>p/page-{token}</Key></Contents></ListBucketResult>");
        });
        using var repository = BackupRepositories.Open(server.Settings);

        Assert.Equal(["page-", "page-next"], (await repository.ListAsync(withVersions: false, BackupSite.Cancel)).Select(file => file.Name));

        ends = false;
        var failure = await Assert.ThrowsAsync<IOException>(() => repository.ListAsync(withVersions: false, BackupSite.Cancel));
        Assert.Contains("does not end", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(400, "Object is WORM protected", true)]
    [InlineData(403, "Protected by Object Lock", true)]
    [InlineData(403, "Denied", false)]
    [InlineData(405, "Not allowed", false)]
    public async Task Refused_deletion_is_a_failure_only_when_the_file_exists(int status, string message, bool isLocked)
    {
        var bucket = new TestBucket();
        bucket.Objects["p/a.json"] = [];
        await using var server = await BucketServer.StartAsync(http =>
            http.Request.Method == "DELETE"
                ? WriteAsync(http, status, $"<Error><Code>Refused</Code><Message>{message}</Message></Error>")
                : bucket.AnswerAsync(http)
        );
        using var repository = BackupRepositories.Open(server.Settings);

        await repository.DeleteAsync("a", BackupSite.Cancel);
        var refusal = await Assert.ThrowsAsync<DeletionRefusedException>(() => repository.DeleteAsync("a.json", BackupSite.Cancel));

        Assert.Equal(isLocked, refusal.IsLocked);
        Assert.EndsWith($"{message} (Refused, HTTP {status})", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "b", "b")]
    [InlineData("", "c", "")]
    [InlineData("refuses batches", "c", "ab")]
    public async Task Batch_returns_the_files_that_remain(string fault, string withheld, string left)
    {
        var bucket = new TestBucket { Fault = fault, Withheld = $"p/{withheld}" };
        bucket.Objects["p/a"] = bucket.Objects["p/b"] = [];
        await using var server = await BucketServer.StartAsync(bucket.AnswerAsync);
        using var repository = BackupRepositories.Open(server.Settings);

        Assert.Equal(left, string.Concat(await repository.DeleteBatchAsync(["a", "b"], BackupSite.Cancel)));
        Assert.Equal(left.Length, bucket.Objects.Count);
    }

    [Fact]
    public async Task Delete_markers_stay_while_a_version_is_locked()
    {
        _versions.Insert(1, ("p/a", "m", true));
        _locked = "1";

        await Assert.ThrowsAsync<DeletionRefusedException>(() => DeleteAsync());

        Assert.Equal("1m3", string.Concat(_versions.Select(version => version.Id)));
    }

    [Fact]
    public async Task Listings_leave_out_subfolders_and_versions_continue_at_both_markers()
    {
        const string More = """
            <IsTruncated>true</IsTruncated>
            <NextKeyMarker>p/a</NextKeyMarker><NextVersionIdMarker>1</NextVersionIdMarker>
            """;
        List<string> queries = [];
        await using var server = await BucketServer.StartAsync(http =>
        {
            var query = http.Request.Query;
            queries.Add($"{query["prefix"]},{query["delimiter"]},{query["key-marker"]},{query["version-id-marker"]}");
            var versions = $"<ListVersionsResult>{(queries.Count == 3 ? "" : More)}</ListVersionsResult>";
            var page = query.ContainsKey("versions") ? versions : "<ListBucketResult></ListBucketResult>";
            return WriteAsync(http, 200, page);
        });
        using var repository = BackupRepositories.Open(server.Settings);

        await repository.ListAsync(withVersions: false, BackupSite.Cancel);
        await repository.ListAsync(withVersions: true, BackupSite.Cancel);
        Assert.Equal(["p/,/,,", "p/,/,,", "p/,/,p/a,1"], queries);

        // From now on, each page names the same next page.
        var endless = repository.ListAsync(withVersions: true, BackupSite.Cancel);
        var failure = await Assert.ThrowsAsync<IOException>(() => endless);
        Assert.Contains("does not end", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task File_without_versions_is_deleted_by_name_and_remains_when_a_batch_only_hides_it()
    {
        const string Versions = """
            <Version><Key>p/a</Key><VersionId>null</VersionId></Version>
            <Version><Key>p/a.json</Key><VersionId>7</VersionId></Version>
            <Version><Key>p/b</Key><VersionId>null</VersionId></Version>
            <Version><Key>p/c</Key><VersionId>null</VersionId></Version>
            """;
        const string Deleted = """
            <DeleteResult>
              <Deleted><Key>p/a</Key></Deleted>
              <Deleted><Key>p/b</Key><DeleteMarker>true</DeleteMarker></Deleted>
            </DeleteResult>
            """;
        List<string> deletions = [];
        await using var server = await BucketServer.StartAsync(async http =>
        {
            var request = http.Request;
            if (request.Method == "GET")
            {
                // The batch's listing has more pages, but the first one already ends after the batch's last key.
                var more = request.Query["prefix"] == "p/" ? "<IsTruncated>true</IsTruncated>" : "";
                await WriteAsync(http, 200, $"<ListVersionsResult>{more}{Versions}</ListVersionsResult>");
                return;
            }

            using var reader = new StreamReader(request.Body);
            var sent = $"{request.QueryString} {await reader.ReadToEndAsync(http.RequestAborted)}";
            var hasVersion = sent.Contains("VersionId", StringComparison.OrdinalIgnoreCase);
            deletions.Add(hasVersion ? sent : request.Method);
            await WriteAsync(http, 200, request.Method == "POST" ? Deleted : "");
        });
        using var repository = BackupRepositories.Open(server.Settings);

        await repository.DeleteAsync("a", BackupSite.Cancel);
        var remaining = await repository.DeleteBatchAsync(["a", "b"], BackupSite.Cancel);

        Assert.Equal(["DELETE", "POST"], deletions);
        Assert.Equal("b", Assert.Single(remaining));
    }

    [Fact]
    public async Task Error_that_is_not_a_refusal_fails_the_request_and_names_the_repository()
    {
        var bucket = new TestBucket();
        var failing = "";
        await using var server = await BucketServer.StartAsync(async http =>
        {
            if (http.Request.Method != failing && !http.Request.Query.ContainsKey(failing))
            {
                await bucket.AnswerAsync(http);
                return;
            }

            await http.Request.Body.CopyToAsync(Stream.Null, http.RequestAborted);
            await WriteAsync(http, 404, "<Error><Code>Missing</Code><Message>Gone.</Message></Error>");
        });
        using var repository = BackupRepositories.Open(server.Settings);
        (string Failing, Func<Task> Run)[] cases =
        [
            ("PUT", () => repository.UploadAsync("a", [1], BackupSite.Cancel)),
            ("DELETE", () => repository.DeleteAsync("a", BackupSite.Cancel)),
            ("POST", () => repository.DeleteBatchAsync(["a", "b"], BackupSite.Cancel)),
            ("versions", () => repository.ListAsync(withVersions: true, BackupSite.Cancel)),
            ("versions", () => repository.DeleteAsync("a", BackupSite.Cancel)),
            ("versions", () => repository.DeleteBatchAsync(["a", "b"], BackupSite.Cancel)),
        ];

        foreach (var (request, run) in cases)
        {
            failing = request;
            var failure = await Assert.ThrowsAsync<IOException>(run);
            Assert.Equal("s3://bucket/p/ can't be used: Gone (Missing, HTTP 404)", failure.Message);
        }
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

        // The SDK names the operation in x-id, which S3 ignores.
        if (query.Keys.Any(name => name != "x-id") && !_mayDeleteVersions)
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
