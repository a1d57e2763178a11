using System.Text.Json;
using Strongroom.Files;

namespace Strongroom.HsmHost.RootsOfTrust.Tpm;

/// <summary>
/// Records the entries that an HSM may have in a TPM although root.json does not name them. A new secret is recorded before the TPM stores
/// it, and an old one before root.json is replaced. So after a kill at any moment, the next start or a zeroization finds the secret.
/// </summary>
internal static class TpmLeftovers
{
    private const string Prefix = "tpm-entry-";

    /// <exception cref="StateException">The record can't be written.</exception>
    public static void Record(string directory, string device, TpmEntry entry)
    {
        var endOfName = Convert.ToHexStringLower(entry.Name.AsSpan(^4));
        var path = Path.Combine(directory, $"{Prefix}{entry.Handle:x8}-{endOfName}.json");
        StateFile.Write(path, JsonSerializer.SerializeToUtf8Bytes(new Leftover(device, entry), RootJson.Default.Leftover));
    }

    /// <summary>Removes the recorded entries from their TPMs, except those that root.json names.</summary>
    /// <returns>Null on success. Otherwise why an entry remains. The next call tries again.</returns>
    /// <exception cref="StateException">root.json is damaged. Nothing was removed.</exception>
    public static string? RemoveUnused(string directory) => Remove(directory, RootFile.Find(directory)?.Tpm);

    /// <summary>Like <see cref="RemoveUnused"/>, but also removes the recorded entries that root.json names.</summary>
    public static string? RemoveAll(string directory) => Remove(directory, inUse: null);

    // Tries every entry, even after a failure, and returns the first failure.
    private static string? Remove(string directory, TpmSlot? inUse)
    {
        var failures = Array.ConvertAll(Directory.GetFiles(directory, $"{Prefix}*.json"), path => TryRemove(path, inUse));
        return Array.Find(failures, failure => failure is not null);
    }

    // The file at path names a TPM entry. Removes the entry unless it is in use, and deletes the file.
    // Returns null on success, and otherwise the reason.
    private static string? TryRemove(string path, TpmSlot? inUse)
    {
        try
        {
            var (device, entry) = SavedJson.Read(path, RootJson.Default.Leftover) ?? throw new JsonException("it is empty");
            var isInUse = inUse is not null && (entry.IsSameAs(inUse.Secret) || entry.IsSameAs(inUse.Counter));
            if (!isInUse)
            {
                _ = TpmConnection.Run(device, tpm =>
                {
                    Action<TpmConnection, TpmEntry> remove = entry.IsCounter ? TpmCounter.Remove : SealedObject.Remove;
                    remove(tpm, entry);
                    return true; // The result is unused.
                });
                if (entry.IsCounter && entry.Handle != inUse?.Counter.Handle)
                {
                    File.Delete(Path.Combine(Path.GetDirectoryName(path)!, RollbackCounter.FileNameOf(entry)));
                }
            }

            File.Delete(path);
            return null;
        }
        catch (FileNotFoundException)
        {
            return null; // Another process was faster.
        }
        catch (Exception failed) when (failed is TpmException or IOException or UnauthorizedAccessException or JsonException)
        {
            return $"an unused key or counter may still be in the TPM: {failed.Message}. Each start tries to remove it. If that TPM no longer exists, delete {path}";
        }
    }

    internal sealed record Leftover(string Device, TpmEntry Entry);
}
