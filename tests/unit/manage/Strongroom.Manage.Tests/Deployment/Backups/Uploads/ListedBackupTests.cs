using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Uploads;

public sealed class ListedBackupTests : IDisposable
{
    private readonly BackupSite _site = new();

    public void Dispose() => _site.Dispose();

    [Fact]
    public async Task Listing_names_each_fault_and_a_restore_meets_backups_without_a_manifest_first()
    {
        foreach (var letter in "abcde")
        {
            _site.Put(Entry(letter));
        }

        File.Delete(_site.PathOf('b', ".backup"));
        _site.Write(IdOf('c') + ".backup", [1], Now);
        File.Delete(_site.PathOf('d', ".json"));
        _site.Write(IdOf('e') + ".json", [1], Now);

        var listed = await ListedBackup.ListAsync(_site.Settings, Cancel);

        string?[] faults = [null, "its file is missing", "its size has changed", "it has no card", "its card can't be read"];
        Assert.Equal(faults, listed.OrderBy(backup => backup.Id, StringComparer.Ordinal).Select(backup => backup.Fault).ToArray());
        Assert.Equal("cba", Letters(ListedBackup.InOrderOfRestore(listed, null, "repository").Skip(2).Select(backup => backup.Id)));
    }

    [Fact]
    public async Task Restore_does_not_pass_over_a_manifest_that_the_repository_has_not_returned()
    {
        _site.Put(Entry('a', 2));
        _site.Put(Entry('b', 1));
        using var repository = new RefusingRepository(_site.Settings.Store) { Unreadable = IdOf('b') + ".json" };

        var listed = await ListedBackup.ListAsync(repository, await repository.ListAsync(withVersions: true, Cancel), Cancel);

        var refusal = Assert.Throws<RefusalException>(() => ListedBackup.InOrderOfRestore(listed, Cluster, "repository"));
        Assert.Equal($"{IdOf('b')} may be the newest backup, but the repository did not return its card: busy", refusal.Message);
    }

    [Theory]
    [InlineData("file", true, "the region key ")]
    [InlineData("file", false, "the root.key of " + Maker)]
    [InlineData("shares", false, "3 shares of set s")]
    [InlineData("passphrase", false, "the passphrase of " + Maker)]
    [InlineData(null, false, "the passphrase or shares of " + Maker)]
    public void Listing_names_the_secret_that_opens_a_backup(string? root, bool hasRootKey, string secret)
    {
        var manifest = BackupManifest.Of(Entry('a'), hasRootKey ? MakerKey : null, RegionKey) with
        {
            RootOfTrust = root,
            Shares = root == "shares" ? new("s", 3) : null,
        };

        Assert.Equal(secret + (hasRootKey ? BackupManifest.KeyIdOf(RegionKey) : ""), new ListedBackup(IdOf('a'), manifest, [], null).OpensWith);
    }

    [Fact]
    public async Task Oldest_version_with_the_right_size_is_tried_first_and_only_a_current_notice_counts()
    {
        var (id, bytes) = (IdOf('a'), _site.Put(Entry('a')).Bytes);
        StoredFile[] files =
        [
            new(id + ".backup", bytes, Now),
            new(id + ".backup", bytes, Now, "same time"),
            new(id + ".backup", bytes, Now.AddDays(-1), "oldest"),
            new(id + ".backup", 1, Now.AddDays(-2), "other size"),
            new(id + ".json", 1, Now),
            new(id + ".deleting", 0, Now.AddDays(-1), "hidden"),
            new(id + ".deleting", 9, Now),
            new("notes.json", 1, Now),
        ];
        using var repository = BackupRepositories.Open(_site.Settings);

        var listed = Assert.Single(await ListedBackup.ListAsync(repository, files, Cancel));

        Assert.Equal([files[2], files[1], files[0]], listed.Files);
        Assert.Equal(Now.AddDays(-1), listed.Arrived);
        Assert.False(listed.IsDeletionScheduled);
    }

    [Fact]
    public async Task Backups_are_listed_by_cluster_and_only_a_whole_one_offers_the_KMS()
    {
        _site.Put(Entry('z') with { Content = OtherCluster, HasKms = true });
        _site.Put(Entry('a'));
        _site.Put(Entry('b'));
        File.Delete(_site.PathOf('z', ".backup"));
        _site.Write(IdOf('c') + ".backup", [1], Now);

        var listed = await ListedBackup.ListAsync(_site.Settings, Cancel);

        Assert.Equal("bazc", Letters(listed.Select(backup => backup.Id)));
        Assert.Equal("cz", Letters(ListedBackup.InOrderOfRestore(listed, OtherCluster, "repository").Select(backup => backup.Id)));
        Assert.False(ListedBackup.AnyWholeHasKms(listed));
    }

    [Fact]
    public async Task Listing_has_all_backups_when_they_are_read_in_several_batches()
    {
        foreach (var letter in "abcdefghi")
        {
            _site.Put(Entry(letter));
        }

        Assert.Equal("ihgfedcba", Letters((await ListedBackup.ListAsync(_site.Settings, Cancel)).Select(backup => backup.Id)));
    }

    [Theory]
    [InlineData(3, null)]
    [InlineData(4, "its card can't be read")]
    public async Task Manifest_is_found_behind_three_damaged_versions_at_most(int damaged, string? fault)
    {
        var (id, bytes) = (IdOf('a'), _site.Put(Entry('a')).Bytes);
        _site.Write("damaged", [1], Now);
        var earlier = Enumerable.Repeat(new StoredFile(id + ".json", 1, Now.AddDays(-1), "damaged"), damaged);
        StoredFile[] files = [new(id + ".backup", bytes, Now), new(id + ".json", 1, Now), .. earlier];
        using var repository = new VersionsAsFiles(_site.Settings.Store);

        Assert.Equal(fault, Assert.Single(await ListedBackup.ListAsync(repository, files, Cancel)).Fault);
    }

    [Fact]
    public async Task Restore_needs_a_choice_when_the_repository_has_several_clusters()
    {
        _site.Put(Entry('a'));
        _site.Put(Entry('b') with { Content = OtherCluster });
        var listed = await ListedBackup.ListAsync(_site.Settings, Cancel);

        var refusal = Assert.Throws<RefusalException>(() => ListedBackup.InOrderOfRestore(listed, null, "/backups"));

        Assert.Equal($"/backups has backups of several clusters: {Cluster}, {OtherCluster}.", refusal.Message);
        Assert.Equal("Choose one with --cluster.", refusal.Remedy);
    }

    [Fact]
    public async Task Manifest_without_a_size_and_a_key_id_describes_a_whole_backup()
    {
        _site.Put(Entry('a'));
        var manifest = BackupManifest.Of(Entry('a'), MakerKey, RegionKey) with { RegionKeyId = null };
        _site.Write(IdOf('a') + ".json", manifest.ToJson(), Now);

        var listed = Assert.Single(await ListedBackup.ListAsync(_site.Settings, Cancel));

        Assert.Null(listed.Fault);
        Assert.Equal("the region key", listed.OpensWith);
    }

    [Fact]
    public async Task Listing_asks_for_earlier_versions_and_is_refused_when_the_repository_fails()
    {
        var bucket = new TestBucket { Fault = "refuses" };
        var asksForVersions = false;
        await using var server = await BucketServer.StartAsync(context =>
        {
            asksForVersions |= context.Request.Query.ContainsKey("versions");
            return bucket.AnswerAsync(context);
        });

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => ListedBackup.ListAsync(server.Settings, Cancel));

        Assert.Matches("^The backup repository can't be read: .*ExpiredToken", refusal.Message);
        Assert.True(asksForVersions);
    }

    /// <summary>Reads an earlier version from the file that has the version's name.</summary>
    private sealed class VersionsAsFiles(string folder) : IBackupRepository
    {
        public async Task GetAsync(string name, string? version, Stream target, CancellationToken cancel) =>
            await target.WriteAsync(await File.ReadAllBytesAsync(Path.Combine(folder, version ?? name), cancel), cancel);

        public Task<IReadOnlyList<StoredFile>> ListAsync(bool withVersions, CancellationToken cancel) => throw new NotSupportedException();

        public Task PutAsync(string name, Stream content, CancellationToken cancel) => throw new NotSupportedException();

        public Task DeleteAsync(string name, CancellationToken cancel) => throw new NotSupportedException();

        public void Dispose() { }
    }
}
