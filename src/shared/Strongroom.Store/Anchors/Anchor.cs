using Microsoft.Win32.SafeHandles;
using Strongroom.Crypto;
using Strongroom.Files;
using Strongroom.Store.Files;
using Strongroom.Store.Sealing;

namespace Strongroom.Store.Anchors;

/// <summary>
/// The newest head of the store that this HSM has seen. It is a file in the HSM's state directory, outside the store. With it, the HSM
/// notices when the store is rolled back.
/// The file has two slots, which are written in turn; the newer one is valid. A slot is durable after the commit and before the commit is
/// acknowledged. Both slots exist from the beginning, so that a full disk does not prevent writing.
/// If somebody rolls back the store and this file together, only a TPM, another HSM or a backup can show it.
/// </summary>
public sealed class Anchor : IDisposable
{
    private const ulong OnlyEpoch = 1; // the anchor's key comes from the root of trust, not from the cluster keys, and has no epochs

    private readonly string _path;
    private readonly StoreHsmId _hsm;

    // _lock guards the following fields. A slot consists of several words, and a new key comes with a new file.
    private readonly Lock _lock = new();
    private SafeFileHandle _file;
    private FileIdentity _identity;
    private ClusterKeys _keys;
    private Sealer _sealer;
    private AnchorSlot _newest;
    private Anchor? _mirror;

    private Anchor(string path, SafeFileHandle file, SecretBuffer key, StoreClusterId cluster, StoreHsmId hsm)
    {
        _path = path;
        _file = file;
        _hsm = hsm;
        _identity = LinuxFile.Stat(file).Identity;
        _keys = new(cluster);
        _keys.Add(OnlyEpoch, SecretBuffer.CopyOf(key.Span));
        _sealer = new(_keys, "anchor");
    }

    /// <summary>Creates the file without a remembered head.</summary>
    /// <param name="key">256 bits from the root of trust; copied.</param>
    /// <exception cref="IOException">The file exists already.</exception>
    public static Anchor Create(string path, SecretBuffer key, StoreClusterId cluster, StoreHsmId hsm)
    {
        var anchor = new Anchor(path, File.OpenHandle(path, FileMode.CreateNew, FileAccess.ReadWrite, FileShare.ReadWrite), key, cluster, hsm);
        try
        {
            LinuxFile.MakePrivate(anchor._file, path);
            anchor._newest = new(Count: 1, Head: default);
            anchor.WriteSlot(new(Count: 0, Head: default));
            anchor.WriteSlot(anchor._newest);
            DiskSync.DirectoryOf(path);
            return anchor;
        }
        catch
        {
            anchor.Dispose();
            throw;
        }
    }

    /// <summary>Creates the anchor for a restored backup. No store can match it, so admins must accept the store.</summary>
    /// <param name="epoch">Epoch of the restored head.</param>
    /// <exception cref="IOException">The file exists already.</exception>
    public static Anchor CreateForBackup(string path, SecretBuffer key, StoreClusterId cluster, StoreHsmId hsm, ulong epoch) =>
        CreateAt(path, key, cluster, hsm, new HeadPosition(epoch, ulong.MaxValue), hash: default);

    /// <summary>Creates the file of an HSM that joins a cluster. It remembers the head that a member of the cluster reported.</summary>
    /// <exception cref="IOException">The file exists already.</exception>
    public static Anchor CreateAt(string path, SecretBuffer key, StoreClusterId cluster, StoreHsmId hsm, HeadPosition position, HeadHash hash)
    {
        var anchor = Create(path, key, cluster, hsm);
        anchor.Remember(position, hash);
        return anchor;
    }

    /// <exception cref="StoreDamagedException">The file is missing or was changed.</exception>
    public static Anchor Open(string path, SecretBuffer key, StoreClusterId cluster, StoreHsmId hsm)
    {
        if (!File.Exists(path))
        {
            throw new StoreDamagedException(path, "the anchor is missing, so this HSM can't check whether the store was rolled back");
        }
        var anchor = new Anchor(path, File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite), key, cluster, hsm);
        try
        {
            anchor._newest = anchor.ReadNewest();
            return anchor;
        }
        catch
        {
            anchor.Dispose();
            throw;
        }
    }

    public HeadId Newest
    {
        get
        {
            lock (_lock)
            {
                return _newest.Head;
            }
        }
    }

    public HeadPosition Position => Newest.Position;

    /// <summary>Whether another process has deleted, replaced or damaged the file. It does not wait for a write, because the disk may hang.</summary>
    public bool IsLost
    {
        get
        {
            if (!_lock.TryEnter())
            {
                return false;
            }

            try
            {
                return !_file.IsClosed && (LinuxFile.Stat(_path)?.Identity != _identity || ReadNewest().Count < _newest.Count);
            }
            catch (Exception unread) when (unread is StoreDamagedException or IOException)
            {
                return true;
            }
            finally
            {
                _lock.Exit();
            }
        }
    }

    /// <summary>Remembers a head that this HSM has recorded in another place, if it is newer.</summary>
    /// <exception cref="StoreException">The file could not be written durably.</exception>
    public void Remember(HeadPosition position, HeadHash hash) => Advance(new(position, hash));

    /// <summary>Refuses heads of earlier epochs from now on. The remembered commit must still be in the store's history.</summary>
    public void RequireEpoch(ulong epoch) => Advance(Newest with { Position = new(epoch, Position.Sequence) });

    /// <summary>Takes ownership of a second anchor. Both then remember the newer of their two heads, and every later head.</summary>
    /// <exception cref="StoreException">A file could not be written durably.</exception>
    public void MirrorTo(Anchor copy)
    {
        lock (_lock)
        {
            _mirror = copy;
            copy.Advance(_newest.Head);
            Advance(copy._newest.Head);
        }
    }

    /// <summary>Continues in a new file under another key. Commits wait meanwhile.</summary>
    /// <param name="draft">Where the new file is created.</param>
    /// <param name="install">Renames the durable draft to the anchor's path. If it throws, the anchor keeps its file and key.</param>
    public void ReplaceKey(SecretBuffer key, string draft, Action install)
    {
        lock (_lock)
        {
            using var replacement = Create(draft, key, _keys.Cluster, _hsm);
            replacement.Advance(_newest.Head);
            install();
            _identity = replacement._identity;
            _newest = replacement._newest;
            // Swap, so that disposing the replacement closes the old file and clears the old key.
            (_file, replacement._file) = (replacement._file, _file);
            (_keys, replacement._keys) = (replacement._keys, _keys);
            (_sealer, replacement._sealer) = (replacement._sealer, _sealer);
        }
    }

    /// <summary>Remembers a newer head. It is durable when the method returns. If the head is not newer, nothing changes.</summary>
    /// <exception cref="StoreException">The file could not be written durably.</exception>
    internal void Advance(HeadId head)
    {
        lock (_lock)
        {
            if (head.Position <= _newest.Position)
            {
                return;
            }
            if (LinuxFile.Stat(_path)?.Identity != _identity)
            {
                throw new StoreDamagedException(_path, "the anchor was moved away or replaced while this HSM was running");
            }
            _mirror?.Advance(head);
            var next = new AnchorSlot(_newest.Count + 1, head);
            WriteSlot(next);
            _newest = next;
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _mirror?.Dispose();
            _file.Dispose();
            _sealer.Dispose();
            _keys.Dispose();
        }
    }

    // The slots are written in turn, so their counts differ by one. Odd counts are in the second slot.
    private void WriteSlot(AnchorSlot slot)
    {
        var index = (int)(slot.Count % 2);
        try
        {
            RandomAccess.Write(_file, slot.Encode(index, _sealer, _hsm), (long)index * AnchorSlot.Length);
            Fault.Point("anchor.before-sync");
            DiskSync.Data(_file, _path);
        }
        catch (IOException failed)
        {
            throw new StoreException($"{_path}: the anchor can't be written ({failed.Message})", failed);
        }
    }

    private AnchorSlot ReadNewest()
    {
        var bytes = new byte[2 * AnchorSlot.Length];
        var length = RandomAccess.GetLength(_file);
        if (length != bytes.Length || RandomAccess.Read(_file, bytes, 0) != bytes.Length)
        {
            throw new StoreDamagedException(_path, $"the anchor has {length} bytes instead of {bytes.Length}");
        }
        Span<AnchorSlot> slots = stackalloc AnchorSlot[2];
        for (var index = 0; index < 2; index++)
        {
            try
            {
                slots[index] = AnchorSlot.Read(bytes.AsSpan(index * AnchorSlot.Length, AnchorSlot.Length), index, _sealer, _hsm);
            }
            catch (Exception broken) when (broken is FormatException or UnknownEpochException)
            {
                throw new StoreDamagedException(_path, $"slot {index} of the anchor can't be read: {broken.Message}", broken);
            }
        }
        var newestIndex = slots[0].Count > slots[1].Count ? 0 : 1;
        var newest = slots[newestIndex];
        var older = slots[1 - newestIndex];
        var belongTogether = newest.Count == older.Count + 1 && older.Position <= newest.Position;
        return belongTogether
            ? newest
            : throw new StoreDamagedException(_path, $"the two slots of the anchor do not belong together (written {older.Count} and {newest.Count} times)");
    }
}
