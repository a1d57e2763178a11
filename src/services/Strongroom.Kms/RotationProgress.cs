using System.Text;
using Strongroom.Files;

namespace Strongroom.Kms;

/// <summary>How far the KMS has come with encrypting its records under a new metadata key. Commands read this from a file in its folder.</summary>
/// <param name="Epoch">The epoch of the new key.</param>
/// <param name="Left">The number of records that are still encrypted under older keys.</param>
public readonly record struct RotationProgress(ulong Epoch, int Left)
{
    /// <returns>Epoch 0 if the key was never replaced.</returns>
    public static RotationProgress Read(string folder) =>
        File.Exists(FileIn(folder))
        && FileLock.WhenUnlocked(() => File.ReadAllText(FileIn(folder))).Split(' ') is [var first, var second]
        && ulong.TryParse(first, out var epoch)
        && int.TryParse(second, out var left)
            ? new(epoch, left)
            : default;

    internal void Write(string folder) =>
        DurableFile.Replace(FileIn(folder), Encoding.ASCII.GetBytes($"{Epoch} {Left}\n"), UnixFileMode.UserRead | UnixFileMode.UserWrite);

    private static string FileIn(string folder) => Path.Combine(folder, "rotation");
}
