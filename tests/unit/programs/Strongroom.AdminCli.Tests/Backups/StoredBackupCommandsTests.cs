using System.Text.Json.Nodes;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.AdminCli.Tests.Backups;

[Collection(typeof(AloneInProcess))]
public sealed class StoredBackupCommandsTests : IDisposable
{
    private const string Cluster = "cluster-aaaaaaaaaaa";
    private const string First = "backup-aaaaaaaaaaa";
    private const string Second = "backup-bbbbbbbbbbb";
    private const string LogNotice = "logs/one~hsm-a~segment-00000001.log~expired";

    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task List_shows_each_repository_of_the_deployment_once()
    {
        PutBackup("east", First);
        PutBackup("west", Second);
        var regions = new RegionFiles(new Layout(_folder.Path));
        regions.Replace("xx-east-1", new(1, _folder["east"]), new string('a', 64), hasLogs: true);
        regions.Replace("xx-east-2", new(1, _folder["east"]), new string('a', 64), hasLogs: true);
        regions.Replace("xx-west-1", new(1, _folder["west"]), new string('a', 64), hasLogs: true);

        var printed = await Printed.RunAsync(_folder.Path, "backup list --json");

        Assert.True(printed.Code == 0, printed.Text);
        var listed = JsonNode.Parse(printed.Results)!.AsArray().Select(row => (string?)row!["backup"]);
        Assert.Equal($"{First} {Second}", string.Join(' ', listed));
    }

    [Theory]
    [InlineData("--keep-log-days 50", false)]
    [InlineData("--keep-log-days 50 --dry-run", true)]
    [InlineData("--keep-log-days 200 --keep-days 50", true)]
    public async Task Prune_deletes_an_announced_log_when_it_is_old_enough(string options, bool stays)
    {
        PutBackup("repository", First);
        var part = Put("repository/logs/one/hsm-a/segment-00000001.log.gz~0~1~1", "x");
        File.SetLastWriteTimeUtc(part, DateTime.UtcNow.AddDays(-100));
        Put($"repository/{LogNotice}", "");

        var printed = await Printed.RunAsync(_folder.Path, $"backup prune --repository repository {options}");

        Assert.True(printed.Code == 0, printed.Text);
        Assert.Equal(stays, File.Exists(part));
    }

    [Theory]
    [InlineData($"{First}.deleting", "keeps 1 of the backups")]
    [InlineData(LogNotice, "keeps expired files of 1 of the logs")]
    public async Task Prune_fails_when_the_credentials_cannot_delete(string notice, string cause)
    {
        var bucket = new TestBucket { Fault = "can't delete" };
        bucket.Objects[$"p/{First}.backup"] = [1];
        bucket.Objects[$"p/{notice}"] = [];
        await using var server = await ScriptedServer.StartAsync(bucket.AnswerAsync);
        Put("credentials", "[default]\naws_access_key_id = id\naws_secret_access_key = secret\n");
        var repository = $"--repository s3://bucket/p --s3-endpoint {server.Url} --s3-credentials credentials";

        var printed = await Printed.RunAsync(_folder.Path, $"backup prune {repository} --keep-days 0");

        Assert.Equal(1, printed.Code);
        Assert.Contains(cause, printed.Errors, StringComparison.Ordinal);
    }

    private string Put(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_folder[name])!);
        File.WriteAllText(_folder[name], text);
        return _folder[name];
    }

    private void PutBackup(string repository, string id)
    {
        var made = DateTimeOffset.UnixEpoch;
        var entry = new BackupEntry(id, "111122223333", "xx-east-1", Cluster, "type", "FIPS", BackupState.Ready, made) { Hsm = "hsm-aaaaaaaaaaa" };
        Put($"{repository}/{id}.backup", "content");
        File.WriteAllBytes(_folder[$"{repository}/{id}.json"], BackupManifest.Of(entry, null, new byte[32]).ToJson());
    }
}
