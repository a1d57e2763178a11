using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Trail.Archiving;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail.Archiving;

public sealed class LogRepositoryTests : IDisposable
{
    private static readonly LogPiece Piece = new("a.gz", 0, 1, 1);

    private readonly TemporaryDirectory _folder = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("cluster", "hsm-a", "a.gz", 0, true)]
    [InlineData("other", "hsm-a", "a.gz", 0, false)]
    [InlineData("cluster", "hsm-b", "a.gz", 0, false)]
    [InlineData("cluster", "hsm-a", "b.gz", 0, false)]
    [InlineData("cluster", "hsm-a", "a.gz", 1, false)]
    public async Task Piece_opens_only_at_its_place_and_with_its_key(string cluster, string source, string file, byte key, bool opens)
    {
        await PutAsync(Open(), Piece);
        var moved = Piece with { File = file };
        var stored = await File.ReadAllBytesAsync(_folder[$"store/logs/cluster/hsm-a/{Piece.Name}"], Cancel);
        var folder = Directory.CreateDirectory(_folder[$"store/logs/{cluster}/{source}"]).FullName;
        await File.WriteAllBytesAsync(Path.Combine(folder, moved.Name), stored, Cancel);

        Assert.Equal(opens, await Open(key: key, cluster: cluster).TryGetAsync(source, moved, Cancel) is [7]);
    }

    [Fact]
    public async Task Piece_gets_a_new_nonce_when_it_is_sent_again()
    {
        Assert.NotEqual(await SendAsync(), await SendAsync());

        async Task<string> SendAsync()
        {
            await PutAsync(Open(), Piece);
            var nonce = Convert.ToHexString(await File.ReadAllBytesAsync(_folder[$"store/logs/cluster/hsm-a/{Piece.Name}"], Cancel), 0, 12);
            Directory.Delete(_folder["store"], recursive: true);
            return nonce;
        }
    }

    [Fact]
    public void Repository_is_the_same_only_with_the_same_place_key_and_cluster()
    {
        LogRepository[] others = [Open(), Open("next"), Open(key: 1), Open(cluster: "other")];

        Assert.Equal([true, false, false, false], others.Select(Open().IsSameAs));
    }

    [Fact]
    public async Task Transfer_repairs_a_damaged_copy_and_skips_damaged_and_replaced_files()
    {
        var (former, present) = (Open(), Open("next", key: 1));
        await PutAsync(former, Piece, new("b.gz", 0, 1, 1), new("c.gz", 0, 1, 1), new("c", 0, 1, 0), new("d", 0, 1, 0));
        await PutAsync(former, new LogPiece("e", 0, 1, 1), new LogPiece("e", 0, 1, 0));
        await PutAsync(Open("next", key: 2), new LogPiece("b.gz", 0, 1, 1));
        await File.WriteAllBytesAsync(_folder[$"store/logs/cluster/hsm-a/{Piece.Name}"], new byte[64], Cancel);

        await new LogTransfer(former, present).RunAsync(Cancel);

        var (pieces, growing) = await present.ListFilesAsync("hsm-a", Cancel);
        Assert.Equal(["b.gz", "c.gz", "e"], pieces.Select(piece => piece.File).Order(StringComparer.Ordinal));
        Assert.Equal("d", Assert.Single(growing));
        foreach (var piece in pieces.Append(new("d", 0, 1, 0)))
        {
            Assert.Equal((byte)7, Assert.Single(await present.GetAsync("hsm-a", piece, Cancel)));
        }
    }

    [Fact]
    public async Task Notices_are_only_files_with_safe_names()
    {
        var record = Open().Record;
        Assert.Empty(await LogNotice.ListAsync(record, Cancel));
        var folder = Directory.CreateDirectory(_folder["store/logs"]).FullName;

        Array.ForEach(["c~s~p~expired", "c~s~q~other", "c~..~p~expired", "c~s~expired"], name => File.WriteAllText(Path.Combine(folder, name), ""));

        Assert.Equal(new LogNotice("c", "s", "p"), Assert.Single(await LogNotice.ListAsync(record, Cancel)));
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    [InlineData(36500, true)]
    [InlineData(36501, false)]
    public void Expiry_takes_a_retention_from_a_day_to_a_century(int days, bool isTaken)
    {
        var refusal = Record.Exception(() => new AnnouncedLogExpiry(new RegionRecord(1, _folder.Path), days, ProgressReport.Ignored, TimeProvider.System));

        Assert.Equal(isTaken ? null : typeof(RefusalException), refusal?.GetType());
    }

    [Theory]
    [InlineData(false, "hsm-a hsm-a.2 hsm-b hsm-c")]
    [InlineData(true, "hsm-b hsm-c")]
    public async Task Transfer_copies_each_branch_of_each_log_that_has_no_conflict(bool hasConflict, string copied)
    {
        var (former, present) = (Open(), Open("next"));
        foreach (var source in (string[])["hsm-a", "hsm-a.2", "hsm-b", "hsm-c"])
        {
            await former.AddFolderAsync([source], isListed: false, Cancel);
            await former.PutAsync(source, Piece, [7], Cancel);
        }

        await present.AddFolderAsync([hasConflict ? "hsm-a" : "hsm-a.2"], isListed: false, Cancel);

        var failure = await Record.ExceptionAsync(() => new LogTransfer(former, present).RunAsync(Cancel));

        var filled = (await present.ListSourcesAsync(Cancel)).Where(name => File.Exists(_folder[$"next/logs/cluster/{name}/{Piece.Name}"]));
        Assert.Equal(copied, string.Join(' ', filled.Order(StringComparer.Ordinal)));
        Assert.Equal(hasConflict ? "hsm-a" : null, failure?.Message.Split(' ')[0]);
    }

    [Fact]
    public async Task Expiry_adds_up_the_daily_growth_of_all_logs_without_their_certificates()
    {
        var repository = Open();
        foreach (var (source, length) in new[] { ("hsm-a", 3), ("hsm-b", 5) })
        {
            await repository.AddFolderAsync([source], isListed: false, Cancel);
            await repository.PutAsync(source, new("hsm.crt", 0, 1, 1), [7], Cancel);
            await repository.PutAsync(source, new("segment-00000001.log.gz", 0, length, length), new byte[length], Cancel);
        }

        Assert.Equal(8.0, await new LogExpiry(repository, (_, _) => false).RunAsync(TimeSpan.FromDays(1), auditAge: null, Cancel));

        // With a retention of one day, the logs lose as much as they gain.
        var expiry = new LogExpiry(repository, (_, _) => false);
        Assert.Equal(0.0, await expiry.RunAsync(TimeSpan.FromDays(400), TimeSpan.FromDays(1), Cancel));

        // By the repository's clock, both logs have been idle for a month.
        await File.WriteAllTextAsync(_folder["store/backup"], "", Cancel);
        File.SetLastWriteTimeUtc(_folder["store/backup"], DateTime.UtcNow.AddDays(30));
        Assert.Equal(0.0, await expiry.RunAsync(TimeSpan.FromDays(400), auditAge: null, Cancel));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(5000)]
    public async Task Piece_of_an_impossible_size_is_damaged(int size)
    {
        await PutAsync(Open(), Piece);
        await File.WriteAllBytesAsync(_folder[$"store/logs/cluster/hsm-a/{Piece.Name}"], new byte[size], Cancel);

        Assert.Null(await Open().TryGetAsync("hsm-a", Piece, Cancel));
    }

    [Fact]
    public async Task Listings_ignore_foreign_files_and_fail_when_the_repository_is_gone()
    {
        var (repository, growing) = (Open(), new LogPiece("a", 0, 1, 0));
        await PutAsync(repository, growing);
        foreach (var name in (string[])["...folder", "notes-of-somebody", "hsm-a/a/b~1~1~0", "hsm-a/a/a~1~1~2"])
        {
            await File.WriteAllTextAsync(_folder[$"store/logs/cluster/{name}"], "", Cancel);
        }

        Assert.Equal("hsm-a", Assert.Single(await repository.ListSourcesAsync(Cancel)));
        Assert.Equal(growing.Name, Assert.Single(await repository.ListPiecesAsync("hsm-a", "a", Cancel)).Name);

        Directory.Delete(_folder["store"], recursive: true);
        await Assert.ThrowsAnyAsync<IOException>(() => repository.ListSourcesAsync(Cancel));
    }

    private static async Task PutAsync(LogRepository repository, params LogPiece[] pieces)
    {
        await repository.AddFolderAsync(["hsm-a"], isListed: false, Cancel);
        foreach (var piece in pieces)
        {
            if (piece.IsOfGrowingFile)
            {
                await repository.AddFolderAsync(["hsm-a", piece.File], isListed: false, Cancel);
            }

            await repository.PutAsync("hsm-a", piece, [7], Cancel);
        }
    }

    private LogRepository Open(string place = "store", byte key = 0, string cluster = "cluster")
    {
        if (!Directory.Exists(_folder[place]))
        {
            FolderRepository.Mark(_folder[place]);
        }

        return new(new RegionRecord(1, _folder[place]) { IsMarked = true }, Enumerable.Repeat(key, 32).ToArray(), cluster);
    }
}
