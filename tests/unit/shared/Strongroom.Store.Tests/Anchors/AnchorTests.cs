using Strongroom.Crypto;
using Strongroom.Store.Anchors;
using Strongroom.Store.Heads;

namespace Strongroom.Store.Tests.Anchors;

public sealed class AnchorTests : IDisposable
{
    private static readonly HeadHash Hash = new(1, 2);

    private readonly TestCluster _cluster = new();

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Anchor_keeps_the_newest_head_after_many_writes()
    {
        using (var anchor = _cluster.OpenAnchor())
        {
            Assert.Equal(default, anchor.Position);
        }
        for (ulong sequence = 1; sequence < 10; sequence++)
        {
            using var anchor = _cluster.OpenAnchor();
            anchor.Remember(new(1, sequence), Hash);
            Assert.Equal(new HeadPosition(1, sequence), anchor.Position);
            using var again = _cluster.OpenAnchor();
            Assert.Equal(new HeadPosition(1, sequence), again.Position);
        }
    }

    [Fact]
    public void Anchor_never_moves_back()
    {
        using var anchor = _cluster.OpenAnchor();
        anchor.Remember(new(2, 5), Hash);
        anchor.Remember(new(2, 4), Hash);
        anchor.Remember(new(1, 9), Hash);
        Assert.Equal(new HeadPosition(2, 5), anchor.Position);
    }

    [Fact]
    public void Only_an_older_or_different_head_is_a_rollback()
    {
        using var anchor = _cluster.OpenAnchor();
        anchor.Remember(new(1, 5), Hash);
        Check(new(1, 5), Hash);
        Check(new(1, 6), default);
        Check(new(2, 1), default);
        var older = Assert.Throws<RollbackException>(() => Check(new(1, 4), Hash));
        Assert.Equal((new HeadPosition(1, 5), new HeadPosition(1, 4)), (older.Anchor, older.Store));
        Assert.Contains("epoch 1, sequence 5", older.Message, StringComparison.Ordinal);
        Assert.Contains("epoch 1, sequence 4", older.Message, StringComparison.Ordinal);
        Assert.Throws<RollbackException>(() => Check(new(1, 5), default));

        void Check(HeadPosition position, HeadHash hash) =>
            new Store.Commits.HistoryCheck(anchor.Newest, [], null).ThrowIfRolledBack(new(new(position, default, default, default, 0), hash, Revision.None));
    }

    [Fact]
    public void Any_changed_byte_of_the_file_is_detected()
    {
        using (var anchor = _cluster.OpenAnchor())
        {
            anchor.Remember(new(1, 5), Hash);
        }
        var path = _cluster.AnchorPath("hsm-a");
        var whole = File.ReadAllBytes(path);
        // Every byte that was written, and a sample of the zeros after it.
        foreach (var at in Enumerable.Range(0, whole.Length).Where(i => i % 4096 < 300 || i % 97 == 0 || i % 4096 == 4095))
        {
            var changed = whole.ToArray();
            changed[at] ^= 0x10;
            File.WriteAllBytes(path, changed);
            Assert.Equal(path, Assert.Throws<StoreDamagedException>(() => _cluster.OpenAnchor()).What);
        }
        File.WriteAllBytes(path, whole);
        _cluster.OpenAnchor().Dispose();
    }

    [Fact]
    public void Open_refuses_a_missing_truncated_extended_or_foreign_file()
    {
        using (var anchor = _cluster.OpenAnchor())
        {
            anchor.Remember(new(1, 5), Hash);
        }
        var path = _cluster.AnchorPath("hsm-a");
        var whole = File.ReadAllBytes(path);
        byte[][] others =
        [
            [],
            whole[..4096],
            [.. whole, 0],
            [.. whole[4096..], .. whole[..4096]],
            [.. whole[..4096], .. whole[..4096]],
        ];
        foreach (var other in others)
        {
            File.WriteAllBytes(path, other);
            Assert.Throws<StoreDamagedException>(() => _cluster.OpenAnchor());
        }
        File.WriteAllBytes(path, whole);
        using var otherKey = SecretBuffer.Random(32);
        Assert.Throws<StoreDamagedException>(() => Anchor.Open(path, otherKey, TestCluster.Id, new("hsm-a")));
        Assert.Throws<StoreDamagedException>(() => Anchor.Open(path, _cluster.AnchorKey, TestCluster.Id, new("hsm-b")));
        Assert.Throws<StoreDamagedException>(() => Anchor.Open(path, _cluster.AnchorKey, new("cluster-other"), new("hsm-a")));
        File.Delete(path);
        Assert.Throws<StoreDamagedException>(() => Anchor.Open(path, _cluster.AnchorKey, TestCluster.Id, new("hsm-a")));
    }

    [Fact]
    public void Open_refuses_a_file_with_one_restored_slot()
    {
        using var anchor = _cluster.OpenAnchor();
        anchor.Remember(new(1, 5), Hash);
        var path = _cluster.AnchorPath("hsm-a");
        var old = File.ReadAllBytes(path);
        anchor.Remember(new(1, 6), Hash);
        anchor.Remember(new(1, 7), Hash);
        anchor.Remember(new(1, 8), Hash);
        var now = File.ReadAllBytes(path);
        File.WriteAllBytes(path, [.. old[..4096], .. now[4096..]]);
        Assert.Throws<StoreDamagedException>(() => _cluster.OpenAnchor());
        File.WriteAllBytes(path, [.. now[..4096], .. old[4096..]]);
        Assert.Throws<StoreDamagedException>(() => _cluster.OpenAnchor());
    }

    [Fact]
    public void Next_write_fails_when_the_file_was_moved_away()
    {
        using var anchor = _cluster.OpenAnchor();
        anchor.Remember(new(1, 5), Hash);
        var path = _cluster.AnchorPath("hsm-a");
        File.Copy(path, path + ".copy");
        File.Move(path + ".copy", path, overwrite: true);
        Assert.Throws<StoreDamagedException>(() => anchor.Remember(new(1, 6), Hash));
    }

    [Fact]
    public void Create_refuses_a_second_time()
    {
        _cluster.OpenAnchor().Dispose();
        Assert.Throws<IOException>(() => Anchor.Create(_cluster.AnchorPath("hsm-a"), _cluster.AnchorKey, TestCluster.Id, new("hsm-a")));
    }
}
