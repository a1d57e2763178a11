using System.Globalization;
using System.Text;
using System.Text.Json;
using Microsoft.Win32.SafeHandles;
using Strongroom.Files;
using Strongroom.HsmHost.RootsOfTrust.Tpm;

namespace Strongroom.HsmHost.RootsOfTrust;

/// <summary>
/// Destroys an HSM's root key and everything that is encrypted under it. This needs no key and no lock, so it also works while the HSM is
/// sealed or stopped. It can be repeated, and can run in two processes at the same time.
/// </summary>
internal static class Zeroization
{
    private const string MarkItem = "zeroized";
    private const string LeftInTpmItem = "left-in-tpm.json";

    // A TPM that hangs must not prevent the destruction of the files.
    private static readonly TimeSpan MaxWaitForTpm = TimeSpan.FromMilliseconds(500);

    public static bool HasBegun(string directory) => File.Exists(Path.Combine(directory, MarkItem));

    public static string Describe(string directory)
    {
        var details = HasBegun(directory) ? $" {File.ReadLines(Path.Combine(directory, MarkItem)).FirstOrDefault()}" : "";
        return $"this HSM was zeroized{details}. Remove it from its cluster, or restore a backup";
    }

    /// <summary>Zeroizes an HSM. A mark in the directory makes the next start complete an interrupted zeroization.</summary>
    /// <returns>Null on success. Otherwise why the TPM's part of the root key remains.</returns>
    public static string? Run(string directory, string reason, DateTimeOffset now)
    {
        var mark = Encoding.UTF8.GetBytes($"on {now.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture)} UTC {reason}\n");
        TryCreate(directory, MarkItem, mark);
        var tpmFailure = DestroyRootKey(directory);
        Shred(directory, [.. Directory.EnumerateFiles(directory, "*.sealed*").Select(path => Path.GetFileName(path))]);
        TryCreate(directory, MarkItem, mark); // The first try fails on a full disk. Shredding has freed space.
        return tpmFailure;
    }

    /// <summary>Destroys the root key: first its part in the TPM, then its files.</summary>
    /// <returns>Null on success. Otherwise why the TPM's part remains. The next call tries again.</returns>
    public static string? DestroyRootKey(string directory)
    {
        var slot = FindTpmSlot(directory);
        var removal = Task.Run(() => (SlotTrouble: slot?.TryRemove(), LeftoverTrouble: TpmLeftovers.RemoveAll(directory)));

        // If the TPM fails or hangs, record its entries before root.json is destroyed, so that a retry finds them.
        var mayRemainInTpm = slot is not null && (!removal.Wait(MaxWaitForTpm) || removal.Result.SlotTrouble is not null);
        if (mayRemainInTpm)
        {
            TryCreate(directory, LeftInTpmItem, JsonSerializer.SerializeToUtf8Bytes(slot, RootJson.Default.TpmSlot));
        }

        Shred(directory, [.. RootOfTrust.Items.SelectMany(item => new[] { item, item + ".new" })]);
        var (slotTrouble, leftoverTrouble) = removal.Result; // Waits for the TPM, now without a time limit.
        if (slot is not null && slotTrouble is null)
        {
            File.Delete(Path.Combine(directory, LeftInTpmItem));
        }

        return slotTrouble ?? leftoverTrouble;
    }

    /// <summary>Overwrites and deletes the files that exist.</summary>
    public static void Shred(string directory, params string[] items)
    {
        var existing = items.Select(item => Path.Combine(directory, item)).Where(File.Exists).ToArray();
        foreach (var path in existing)
        {
            try
            {
                using var file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
                Overwrite(file, path);
            }
            catch (IOException failed) when (failed is FileNotFoundException || DiskRoom.IsMissing(failed))
            {
                // Another process was faster, or a copy-on-write file system is full. Deleting is still possible.
            }

            File.Delete(path);
        }

        if (existing.Length > 0)
        {
            DiskSync.Directory(directory);
        }
    }

    /// <summary>Overwrites a file with zeros. SSDs and copy-on-write file systems may keep the old blocks.</summary>
    public static void Overwrite(SafeFileHandle file, string path)
    {
        RandomAccess.Write(file, new byte[RandomAccess.GetLength(file)], 0);
        DiskSync.Data(file, path);
    }

    private static TpmSlot? FindTpmSlot(string directory)
    {
        try
        {
            var leftInTpm = Path.Combine(directory, LeftInTpmItem);
            return RootFile.Find(directory)?.Tpm ?? (File.Exists(leftInTpm) ? SavedJson.Read(leftInTpm, RootJson.Default.TpmSlot) : null);
        }
        catch (Exception damaged) when (damaged is StateException or IOException or JsonException)
        {
            return null; // The files must be destroyed anyway.
        }
    }

    private static void TryCreate(string directory, string item, byte[] content)
    {
        var path = Path.Combine(directory, item);
        try
        {
            if (!File.Exists(path))
            {
                State.StateFile.Write(path, content);
            }
        }
        catch (StateException)
        {
            // A full disk must not prevent the destruction.
        }
    }
}
