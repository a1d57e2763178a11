using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Stories;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.AdminCli.Tests.Backups;

/// <summary>The deployment knows one backup of another deployment, which is ten days old.</summary>
[Collection(typeof(AloneInProcess))]
public sealed class RepositoryCommandTests : IDisposable
{
    private const string Region = "xx-west-1";
    private const string Cluster = "cluster-aaaaaaaaaaa";
    private const string Backup = "backup-aaaaaaaaaaa";

    // An expiry request keeps only whole seconds, so this is the start of a day.
    private readonly DateTimeOffset _made = new(DateTime.UtcNow.Date.AddDays(-10));
    private readonly TemporaryDirectory _folder = new();
    private readonly Layout _layout;

    public RepositoryCommandTests()
    {
        _layout = new(_folder.Path);
        _layout.Create();
        var repository = Directory.CreateDirectory(_folder["repository"]).FullName;
        new RegionFiles(_layout).Replace(Region, new(1, repository), new string('a', 64), hasLogs: true);
        var backup = new BackupEntry(Backup, "account", Region, Cluster, "type", "FIPS", BackupState.Ready, _made);
        new ApiRecordFile(_layout).Write(ApiRecord.Empty.With(backup with { IsForeign = true }));
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("", 90, false)]
    [InlineData("--keep-days 30 --including-last", 30, true)]
    public async Task Expire_requests_the_chosen_deletion_and_keep_cancels_it(string options, int days, bool withLast)
    {
        var expired = await RunAsync($"expire --yes {options}");

        Assert.True(expired.Code == 0, expired.Text);
        var request = ExpiryRequest.ReadAll(_layout, Region)[Backup];
        Assert.Equal((_made.AddDays(days), withLast), (request.Due, request.IncludesLast));

        Assert.Equal(0, (await RunAsync("keep")).Code);
        Assert.Empty(ExpiryRequest.ReadAll(_layout, Region));
    }

    [Fact]
    public async Task Expire_changes_nothing_without_a_confirmation()
    {
        var printed = await RunAsync("expire");

        Assert.Equal(1, printed.Code);
        Assert.Contains("Add --yes.", printed.Errors, StringComparison.Ordinal);
        Assert.Empty(ExpiryRequest.ReadAll(_layout, Region));
    }

    [Theory]
    [InlineData("yes\n", true)]
    [InlineData("no\n", false)]
    public async Task Expire_follows_the_answer_on_a_terminal(string typed, bool expires)
    {
        string[] words = ["backup", "repository", "expire", "--region", Region, "--cluster", Cluster];

        var printed = await PrintedPart.WithCodeAsync(_folder.Path, cancel =>
        {
            StoryProcess.SetTerminal(typed);
            return CommandRun.RunAsync(RealCommands.Root, words, cancel);
        });

        Assert.Contains("permanently lost?", printed.Errors, StringComparison.Ordinal);
        Assert.Equal(expires ? 0 : 1, printed.Code);
        Assert.Equal(expires, ExpiryRequest.ReadAll(_layout, Region).ContainsKey(Backup));
    }

    private Task<Printed> RunAsync(string command) => Printed.RunAsync(_folder.Path, $"backup repository {command} --region {Region} --cluster {Cluster}");
}
