using System.Diagnostics;
using System.Security.Cryptography;
using Strongroom.Store.Anchors;

namespace Strongroom.Store.Tests;

/// <summary>Processes are killed while they write, and the disk loses what was not fsynced: no acknowledged commit may be lost.</summary>
[SystemTest(Needs.Processes)]
public sealed class CrashTests : IDisposable
{
    private readonly TestCluster _cluster = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string Shadow => _cluster.Folder.Path + "-shadow";

    public void Dispose()
    {
        _cluster.Dispose();
        File.Delete(_cluster.Folder.Path + "-unsynced.so");
        if (Directory.Exists(Shadow))
        {
            Directory.Delete(Shadow, recursive: true);
        }
    }

    [Fact]
    public async Task Acknowledged_changes_survive_when_two_HSMs_are_killed_at_random()
    {
        await _cluster.CreateClusterAsync();
        var acknowledged = new List<string>();
        for (var round = 0; round < 6; round++)
        {
            using var a = new WriterProcess(_cluster.Folder.Path, "hsm-a");
            using var b = new WriterProcess(_cluster.Folder.Path, "hsm-b");
            await a.StartedAsync(Cancel);
            await b.StartedAsync(Cancel);
            await RealTime.PassAsync(RandomNumberGenerator.GetInt32(100));
            var killed = a.KillAsync(Cancel);
            await RealTime.PassAsync(RandomNumberGenerator.GetInt32(100)); // the second process must continue, even if the first died with the write lock
            acknowledged.AddRange((await killed).Paths);
            acknowledged.AddRange((await b.KillAsync(Cancel)).Paths);
            await AllThereAsync(acknowledged);
        }
    }

    [Fact]
    public async Task Acknowledged_changes_survive_when_the_disk_loses_data_without_fsync()
    {
        await _cluster.CreateClusterAsync();
        var acknowledged = new List<string>();
        for (var round = 0; round < 3; round++)
        {
            var (paths, sequence) = await LosePowerAsync(ignore: null);
            acknowledged.AddRange(paths);
            using (var anchor = _cluster.OpenAnchor())
            {
                Assert.True(anchor.Position.Sequence >= sequence, $"the anchor is at {anchor.Position}, but {sequence} was acknowledged");
            }
            await AllThereAsync(acknowledged);
        }
    }

    // Like SQLite's synchronous=OFF. Both files must lose their fsync: after a checkpoint, a synced database would still contain what the
    // WAL has lost.
    [Fact]
    public async Task Loss_is_detected_as_a_rollback_without_fsync_of_the_database()
    {
        await _cluster.CreateClusterAsync();
        await LosePowerAsync(ignore: "store.db-wal:store.db");
        await Assert.ThrowsAsync<RollbackException>(() => AllThereAsync([]));
    }

    [Fact]
    public async Task Anchor_is_behind_the_acknowledged_changes_without_its_fsync()
    {
        await _cluster.CreateClusterAsync();
        _cluster.OpenAnchor().Dispose();
        var (_, sequence) = await LosePowerAsync(ignore: "anchor-hsm-a");
        using var anchor = _cluster.OpenAnchor();
        Assert.True(anchor.Position.Sequence < sequence);
    }

    // Runs a writer on a disk that keeps only fsynced data, kills it, and replaces its files with the data that the disk has kept.
    private async Task<(List<string> Paths, ulong Sequence)> LosePowerAsync(string? ignore)
    {
        var library = await LibraryAsync();
        CopyTo(_cluster.Folder.Path, Shadow);
        (string, string)[] environment =
        [
            ("LD_PRELOAD", library),
            ("UNSYNCED_ROOT", _cluster.Folder.Path),
            ("UNSYNCED_SHADOW", Shadow),
            ("UNSYNCED_IGNORE", ignore ?? ""),
        ];
        using var writer = new WriterProcess(_cluster.Folder.Path, "hsm-a", environment);
        await writer.StartedAsync(Cancel);
        await RealTime.PassAsync(200 + RandomNumberGenerator.GetInt32(200));
        var said = await writer.KillAsync(Cancel);
        Assert.NotEmpty(said.Paths);
        CopyTo(Shadow, _cluster.Folder.Path);
        return said;
    }

    private async Task AllThereAsync(List<string> acknowledged)
    {
        var records = new TestRecords();
        await using var store = await _cluster.OpenAsync(records);
        Assert.DoesNotContain(acknowledged, path => records.Texts.GetValueOrDefault(path) != path);
    }

    private async Task<string> LibraryAsync()
    {
        var library = _cluster.Folder.Path + "-unsynced.so";
        if (!File.Exists(library))
        {
            var root = new DirectoryInfo(AppContext.BaseDirectory);
            while (!File.Exists(Path.Combine(root.FullName, "tests/support/faults/unsynced.c")))
            {
                root = root.Parent ?? throw new FileNotFoundException("tests/support/faults/unsynced.c");
            }
            using var compiler = Process.Start(
                "cc",
                ["-shared", "-fPIC", "-O1", "-o", library, Path.Combine(root.FullName, "tests/support/faults/unsynced.c"), "-ldl", "-pthread"]
            );
            await compiler.WaitForExitAsync(Cancel);
            Assert.Equal(0, compiler.ExitCode);
        }
        return library;
    }

    private static void CopyTo(string from, string to)
    {
        if (Directory.Exists(to))
        {
            Directory.Delete(to, recursive: true);
        }
        Directory.CreateDirectory(to);
        foreach (var file in Directory.GetFiles(from))
        {
            File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
        }
    }
}
