using System.Diagnostics;
using System.Security.Cryptography;
using Strongroom.Store.Sqlite;

namespace Strongroom.Store.Tests.Sqlite;

/// <summary>A store on a file system of a few MiB that is completely full.</summary>
[SystemTest(Needs.Root)]
public sealed class SmallDiskTests : IDisposable
{
    private readonly TestFolder _folder = new();

    public SmallDiskTests() => Run("mount", "-t", "tmpfs", "-o", "size=8m", "tmpfs", _folder.Path);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string Database => _folder.File("store.db");

    public void Dispose()
    {
        Run("umount", "--lazy", _folder.Path);
        _folder.Dispose();
    }

    /// <summary>The number of records determines the state of the WAL, the database and its history when the disk becomes full.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(20)]
    [InlineData(60)]
    [InlineData(300)]
    [InlineData(1500)]
    public async Task Full_disk_allows_replacing_records_but_not_adding_them(int before)
    {
        SqliteStore.Create(Database);
        await using var store = await SqliteStore.OpenAsync(Database, new(), Cancel);
        for (var i = 0; i < before; i++)
        {
            await PutAsync(store, $"records/{i}", 600);
        }

        Fill();
        await Assert.ThrowsAsync<StoreFullException>(() => PutAsync(store, "another", 600));
        for (var i = 0; i < 2000; i++)
        {
            await PutAsync(store, $"records/{i % Math.Min(before, 50)}", 600 + (i % 9));
        }

        await Assert.ThrowsAsync<StoreFullException>(() => PutAsync(store, "another", 600));
        await Assert.ThrowsAsync<StoreFullException>(() => PutAsync(store, "records/0", 5000));

        File.Delete(_folder.File("filler"));
        await PutAsync(store, "another", 600);
        Assert.Equal(before + 1, (await store.ReadAsync(new(""), Cancel)).Records!.Count);
    }

    private static async Task PutAsync(SqliteStore store, string path, int bytes) =>
        Assert.Equal(
            CommitStatus.Committed,
            (await ((IStore)store).CommitAsync(new([], [StoreOperation.Put(path, RandomNumberGenerator.GetBytes(bytes))]), Cancel)).Status
        );

    private void Fill()
    {
        using var file = File.OpenHandle(_folder.File("filler"), FileMode.Create, FileAccess.Write);
        var block = new byte[4096];
        try
        {
            for (var at = 0L; ; at += block.Length)
            {
                RandomAccess.Write(file, block, at);
            }
        }
        catch (IOException)
        {
            // The disk is full now.
        }
    }

    private static void Run(string program, params string[] arguments)
    {
        using var process = Process.Start(program, arguments);
        process.WaitForExit();
        Assert.Equal(0, process.ExitCode);
    }
}
