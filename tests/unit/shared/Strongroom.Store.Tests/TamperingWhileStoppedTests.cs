using System.Buffers.Binary;
using System.Security.Cryptography;
using Strongroom.Store.Anchors;
using Strongroom.Store.Sqlite;

namespace Strongroom.Store.Tests;

/// <summary>The store's files are changed while no HSM is running. Opening the store must fail and report the change.</summary>
public sealed class TamperingWhileStoppedTests : IAsyncLifetime
{
    private readonly TestCluster _cluster = new();
    private string Yesterday => _cluster.Folder.File("yesterday.db");

    public async ValueTask InitializeAsync()
    {
        await _cluster.CreateClusterAsync();
        await using (var store = await _cluster.OpenAsync(new TestRecords()))
        {
            foreach (var path in (string[])["users/a", "users/b", "users/gone", "objects/1"])
            {
                await store.PutAsync(path, $"{path} of yesterday");
            }
        }
        File.Copy(_cluster.Database, Yesterday);
        await using var again = await _cluster.OpenAsync(new TestRecords());
        await again.PutAsync("users/a", "changed today");
        await again.PutAsync("objects/2", "made today");
        await again.DeleteAsync("users/gone");
    }

    public ValueTask DisposeAsync()
    {
        _cluster.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Unchanged_store_opens()
    {
        var records = new TestRecords();
        await using var store = await _cluster.OpenAsync(records);
        Assert.Equal(["objects/1", "objects/2", "users/a", "users/b"], records.Texts.Keys.Order());
        Assert.Equal("changed today", records.Texts["users/a"]);
    }

    [Fact]
    public async Task Removed_record_is_counted_as_missing()
    {
        RawDatabase.Execute(_cluster.Database, "DELETE FROM records WHERE path='users/b'");
        await DamagedAsync("1 of the 4 records", "missing");
    }

    [Fact]
    public async Task Restored_deleted_record_is_counted_as_extra()
    {
        var old = RawDatabase.Value(Yesterday, "users/gone");
        RawDatabase.Execute(_cluster.Database, "INSERT INTO records VALUES ('users/gone', 3, $value)", ("$value", old));
        await DamagedAsync("1 more records", "restored");
    }

    [Fact]
    public async Task Old_version_of_a_record_is_detected()
    {
        RawDatabase.SetValue(_cluster.Database, "users/a", RawDatabase.Value(Yesterday, "users/a"));
        await DamagedAsync("older version");
    }

    [Fact]
    public async Task Exchanged_records_are_named()
    {
        var (a, b) = (RawDatabase.Value(_cluster.Database, "users/a"), RawDatabase.Value(_cluster.Database, "users/b"));
        RawDatabase.SetValue(_cluster.Database, "users/a", b);
        RawDatabase.SetValue(_cluster.Database, "users/b", a);
        await DamagedAsync("2 records", "users/a", "can't be decrypted");
    }

    [Fact]
    public async Task Renamed_record_is_named()
    {
        RawDatabase.Execute(_cluster.Database, "UPDATE records SET path='users/c' WHERE path='users/b'");
        await DamagedAsync("users/c", "can't be decrypted");
    }

    [Fact]
    public async Task Record_is_named_when_one_bit_of_it_is_changed()
    {
        var whole = RawDatabase.Value(_cluster.Database, "users/b");
        for (var bit = 0; bit < whole.Length * 8; bit += 37)
        {
            var changed = whole.ToArray();
            changed[bit / 8] ^= (byte)(1 << (bit % 8));
            RawDatabase.SetValue(_cluster.Database, "users/b", changed);
            await DamagedAsync("users/b");
        }
    }

    [Fact]
    public async Task Old_head_is_a_rollback()
    {
        RawDatabase.SetValue(_cluster.Database, "head", RawDatabase.Value(Yesterday, "head"));
        Assert.IsType<RollbackException>(await RefusedAsync());
    }

    [Fact]
    public async Task Missing_head_is_reported()
    {
        RawDatabase.Execute(_cluster.Database, "DELETE FROM records WHERE path='head'");
        await DamagedAsync("head", "none");
    }

    [Fact]
    public async Task Old_database_is_a_rollback_and_both_positions_are_named()
    {
        File.Copy(Yesterday, _cluster.Database, overwrite: true);
        var rollback = Assert.IsType<RollbackException>(await RefusedAsync());
        Assert.Equal((8UL, 5UL), (rollback.Anchor.Sequence, rollback.Store.Sequence));
    }

    [Fact]
    public async Task Longer_history_of_the_same_cluster_is_a_rollback_when_it_differs()
    {
        // Another HSM continues with yesterday's store, beyond the position that this HSM remembers.
        var here = _cluster.Folder.File("here.db");
        File.Move(_cluster.Database, here);
        File.Copy(Yesterday, _cluster.Database);
        await using (var fork = await _cluster.OpenAsync(new TestRecords(), "hsm-b"))
        {
            for (var i = 0; i < 5; i++)
            {
                await fork.PutAsync($"fork/{i}", "x");
            }
        }
        var rollback = Assert.IsType<RollbackException>(await RefusedAsync());
        Assert.Contains("different from the one that this HSM remembers", rollback.Message, StringComparison.Ordinal);
    }

    // A restore into etcd deletes the head and writes it again.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Head_that_was_deleted_and_written_again_opens_unless_it_is_old(bool isOld)
    {
        await using (var other = await _cluster.OpenAsync(new TestRecords(), "hsm-b"))
        {
            await other.PutAsync("objects/3", "x");
        }
        var head = RawDatabase.Value(isOld ? Yesterday : _cluster.Database, "head");
        await using (IStore raw = await SqliteStore.OpenAsync(_cluster.Database, new(), TestCluster.Cancel))
        {
            await raw.CommitAsync(new([], [StoreOperation.Delete("head")]), TestCluster.Cancel);
            await raw.CommitAsync(new([], [StoreOperation.Put("head", head)]), TestCluster.Cancel);
        }

        if (isOld)
        {
            Assert.IsType<RollbackException>(await RefusedAsync());
            return;
        }
        await using var store = await _cluster.OpenAsync(new TestRecords());
        Assert.Equal(9UL, store.Newest.Position.Sequence);
    }

    [Fact]
    public async Task Store_of_another_cluster_is_refused()
    {
        using var other = new TestCluster();
        other.Keys.Dispose();
        other.Keys.Add(1, Crypto.SecretBuffer.Random(32));
        await other.CreateClusterAsync();
        File.Copy(other.Database, _cluster.Database, overwrite: true);
        await DamagedAsync("head", "can't be decrypted");
    }

    [Fact]
    public async Task Missing_empty_damaged_or_truncated_database_is_refused()
    {
        var whole = await ReadPagesAsync();
        byte[][] others =
        [
            [],
            new byte[whole.Length],
            [.. Enumerable.Repeat((byte)0x55, 5000)],
            whole[..4096],
            whole[..(whole.Length / 2)],
            whole[..^8192],
            whole[100..],
        ];
        foreach (var other in others)
        {
            await File.WriteAllBytesAsync(_cluster.Database, other, TestContext.Current.CancellationToken);
            Assert.IsNotType<RollbackException>(await RefusedAsync());
        }
        File.Delete(_cluster.Database);
        await DamagedAsync("store.db", "no such file");
    }

    [Fact]
    public async Task Changed_bit_in_the_database_is_refused_or_has_no_effect()
    {
        var whole = await ReadPagesAsync();
        var refused = 0;

        // Most of each page is free space with zeros, where a change has no effect. So half of the changed bits are in bytes that are used.
        int[] held = [.. Enumerable.Range(0, whole.Length).Where(place => whole[place] != 0)];
        for (var i = 0; i < 75; i++)
        {
            refused += await IsRefusedAsync(whole, RandomNumberGenerator.GetInt32(whole.Length * 8)) ? 1 : 0;
            refused += await IsRefusedAsync(whole, (held[RandomNumberGenerator.GetInt32(held.Length)] * 8) + RandomNumberGenerator.GetInt32(8)) ? 1 : 0;
        }
        Assert.InRange(refused, 1, 149);
    }

    // The row also contains the types of its columns, so one changed bit can turn a number into a text or NULL.
    [Fact]
    public async Task Changed_bit_in_the_revision_row_is_refused_or_has_no_effect()
    {
        var whole = await ReadPagesAsync();
        var (start, length) = StateRow(whole);
        var refused = 0;
        for (var bit = start * 8; bit < (start + length) * 8; bit++)
        {
            refused += await IsRefusedAsync(whole, bit) ? 1 : 0;
        }
        Assert.InRange(refused, 1, (length * 8) - 1);
    }

    // Returns the file without the free space after its pages. The file's header contains the number of pages (sqlite.org/fileformat2.html,
    // section 1.3.8).
    private async Task<byte[]> ReadPagesAsync()
    {
        var file = await File.ReadAllBytesAsync(_cluster.Database, TestContext.Current.CancellationToken);
        return file[..(int)(BinaryPrimitives.ReadUInt32BigEndian(file.AsSpan(28)) * BinaryPrimitives.ReadUInt16BigEndian(file.AsSpan(16)))];
    }

    // The table "state" is created first, so it is on the second page. After the page's header of 8 bytes, 2 bytes point to its only cell,
    // which begins with the length of its data (sqlite.org/fileformat2.html, section 1.6).
    private static (int Start, int Length) StateRow(byte[] database)
    {
        var page = BinaryPrimitives.ReadUInt16BigEndian(database.AsSpan(16));
        Assert.Equal([0x0D, 0, 1], [database[page], database[page + 3], database[page + 4]]);
        var start = page + BinaryPrimitives.ReadUInt16BigEndian(database.AsSpan(page + 8));
        return (start, 2 + database[start]);
    }

    private async Task<bool> IsRefusedAsync(byte[] whole, int bit)
    {
        var changed = whole.ToArray();
        changed[bit / 8] ^= (byte)(1 << (bit % 8));
        await File.WriteAllBytesAsync(_cluster.Database, changed, TestContext.Current.CancellationToken);
        var records = new TestRecords();
        try
        {
            await using var store = await _cluster.OpenAsync(records);
        }
        catch (StoreException)
        {
            return true;
        }
        Assert.True(
            records.Texts.Values.Order().SequenceEqual(["changed today", "made today", "objects/1 of yesterday", "users/b of yesterday"]),
            $"with bit {bit} changed it opened to {string.Join(", ", records.Texts)}"
        );
        return false;
    }

    private async Task<StoreException> RefusedAsync()
    {
        try
        {
            await using var store = await _cluster.OpenAsync(new TestRecords());
        }
        catch (StoreException refusal)
        {
            return refusal;
        }
        Assert.Fail("It was opened.");
        return null!;
    }

    private async Task DamagedAsync(params string[] says)
    {
        var refusal = Assert.IsType<StoreDamagedException>(await RefusedAsync());
        Assert.All(says, text => Assert.Contains(text, refusal.Message, StringComparison.Ordinal));
    }
}
