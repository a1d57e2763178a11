using System.Security.Cryptography;

namespace Strongroom.HsmHost.State;

/// <summary>Remembers the keys and certificates that this process has read or written. Thread-safe.</summary>
/// <remarks>A running HSM does not read most of them again, so only its next start would notice a loss.</remarks>
internal sealed class UsedFiles(string directory)
{
    private const int MaxLength = 1 << 20;

    // Guards _hashes. It is held during a change, so that a check never sees half of one.
    private readonly Lock _lock = new();
    private readonly Dictionary<string, string> _hashes = [];

    /// <summary>Stores the hashes of those keys and certificates that exist and have no stored hash yet.</summary>
    public void Add(params ReadOnlySpan<string> items)
    {
        lock (_lock)
        {
            foreach (var item in items)
            {
                if (IsKeyOrCertificate(item) && !_hashes.ContainsKey(item) && TryHashFile(item) is { } hash)
                {
                    _hashes[item] = hash;
                }
            }
        }
    }

    /// <summary>Runs a change of these files, and stores their new hashes, even if the change fails.</summary>
    public void Change(string[] items, Action change)
    {
        lock (_lock)
        {
            try
            {
                change();
            }
            finally
            {
                Array.ForEach(items, item => _hashes.Remove(item));
                Add(items);
            }
        }
    }

    /// <summary>Returns the items that another process has deleted or changed.</summary>
    /// <remarks>Returns none while a change is running. It does not wait, because the disk may hang.</remarks>
    public string[] FindLost()
    {
        if (!_lock.TryEnter())
        {
            return [];
        }

        try
        {
            return [.. _hashes.Where(item => TryHashFile(item.Key) != item.Value).Select(item => item.Key)];
        }
        finally
        {
            _lock.Exit();
        }
    }

    private static bool IsKeyOrCertificate(string item) =>
        Path.GetExtension(item) is ".sealed" or ".crt" or ".csr" || Path.GetFileNameWithoutExtension(item) == "root";

    // The buffer is pinned and cleared, because root.key is not encrypted.
    private string? TryHashFile(string item)
    {
        byte[] content = [];
        try
        {
            using var file = File.OpenHandle(Path.Combine(directory, item), share: FileShare.ReadWrite | FileShare.Delete);
            content = GC.AllocateArray<byte>((int)Math.Min(RandomAccess.GetLength(file), MaxLength), pinned: true);
            var length = RandomAccess.Read(file, content, fileOffset: 0);
            return Convert.ToHexString(SHA256.HashData(content.AsSpan(0, length)));
        }
        catch (Exception unread) when (unread is IOException or UnauthorizedAccessException)
        {
            return null;
        }
        finally
        {
            CryptographicOperations.ZeroMemory(content);
        }
    }
}
