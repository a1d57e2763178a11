using System.IO.Compression;
using System.Text;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Servers.Trail.Archiving;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail.Archiving;

public sealed class LogBranchTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("hsm-a", "hsm-a", 1)]
    [InlineData("hsm-a.2", "hsm-a", 2)]
    [InlineData("hsm-a.65535", "hsm-a", 65535)]
    [InlineData("hsm-a.1", "hsm-a.1", 1)]
    [InlineData("hsm-a.02", "hsm-a.02", 1)]
    [InlineData("hsm-a.x", "hsm-a.x", 1)]
    public void Each_branch_has_one_name(string source, string log, int number)
    {
        var branch = LogBranch.Parse(source);

        Assert.Equal((log, number, source), (branch.Log, branch.Number, branch.Source));
    }

    [Fact]
    public void Newest_branch_has_the_highest_number_of_its_own_log() =>
        Assert.Equal(new LogBranch("a", 10), LogBranch.Newest("a", ["a.9", "a.10", "a", "b.11"]));

    [Fact]
    public async Task Disk_without_the_last_stored_part_continues_the_branch_only_when_it_has_freed_that_part()
    {
        using var folder = new TemporaryDirectory();
        var repository = new LogRepository(new RegionRecord(1, folder.Path), new byte[32], "cluster");
        await repository.AddFolderAsync(["trail-a"], isListed: false, Cancel);
        await repository.PutAsync("trail-a", new("2030-01-02.0001.jsonl.gz", 0, 1, 1), [1], Cancel);
        (string Files, int Branch)[] disks =
        [
            ("2030-01-03.0001.jsonl", 1),
            ("2030-01-01.0001.jsonl.index 2030-01-03.0001.jsonl", 1),
            ("2030-01-01.0001.jsonl.gz 2030-01-02.0001.changes.gz", 1),
            ("2030-01-01.0001.jsonl.gz hsm-a.crt", 2),
            ("2030-01-01.0001.jsonl.gz 2030-01-03.0001.jsonl", 2),
        ];

        foreach (var disk in disks)
        {
            Assert.Equal(disk, (disk.Files, (await LogBranch.ChooseAsync(repository, "trail-a", disk.Files.Split(' '), Cancel)).Number));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Damaged_copy_on_either_side_begins_a_new_branch(bool isLocal)
    {
        const string Name = "segment-00000001.log";
        using var folder = new TemporaryDirectory();
        var repository = new LogRepository(new RegionRecord(1, folder.Path), new byte[32], "cluster");
        await repository.AddFolderAsync(["hsm-a"], isListed: false, Cancel);
        await repository.AddFolderAsync(["hsm-a", Name], isListed: false, Cancel);
        await repository.PutAsync("hsm-a", new(Name, 0, 1, 0), "n"u8.ToArray(), Cancel);
        var file = folder[isLocal ? $"{Name}.gz" : Name];
        await File.WriteAllTextAsync(file, "not compressed at all", Cancel);
        if (!isLocal)
        {
            await File.WriteAllBytesAsync(folder[$"logs/cluster/hsm-a/{Name}/{Name}~0~1~0"], new byte[64], Cancel);
        }

        Assert.Equal(2, (await LogBranch.ChooseAsync(repository, "hsm-a", [file], Cancel)).Number);
    }

    [Theory]
    [InlineData("abcde", 1)]
    [InlineData("abcD", 2)]
    [InlineData("abc", 2)]
    public async Task Disk_continues_the_branch_only_when_it_has_the_last_stored_piece(string content, int number)
    {
        const string Name = "segment-00000002.log";
        using var folder = new TemporaryDirectory();
        var repository = new LogRepository(new RegionRecord(1, folder.Path), new byte[32], "cluster");
        await repository.AddFolderAsync(["hsm-a"], isListed: false, Cancel);
        await repository.AddFolderAsync(["hsm-a", Name], isListed: false, Cancel);
        await repository.PutAsync("hsm-a", new("segment-00000001.log.gz", 0, 1, 1), [1], Cancel);
        await repository.PutAsync("hsm-a", new(Name, 0, 2, 0), "ab"u8.ToArray(), Cancel);
        await repository.PutAsync("hsm-a", new(Name, 2, 2, 0), "cd"u8.ToArray(), Cancel);
        await File.WriteAllTextAsync(folder[Name], content, Cancel);
        await using (var file = File.Create(folder[$"{Name}.gz"]))
        await using (var gzip = new GZipStream(file, CompressionLevel.Fastest))
        {
            await gzip.WriteAsync(Encoding.UTF8.GetBytes(content), Cancel);
        }

        foreach (var path in new[] { folder[Name], folder[$"{Name}.gz"] })
        {
            Assert.Equal(number, (await LogBranch.ChooseAsync(repository, "hsm-a", [path], Cancel)).Number);
        }
    }
}
