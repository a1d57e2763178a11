using System.Buffers.Binary;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Strongroom.Deployment.Disk.Backups;

/// <summary>The set of shares that opens a backup. Only the HSM verifies it.</summary>
public sealed record BackupShares(string Set, int Threshold)
{
    private const int MaxBytes = 1 << 20;

    /// <summary>Reads the frame that follows the backup's first line.</summary>
    /// <returns>Null if the frame does not describe shares.</returns>
    public static BackupShares? Read(string path)
    {
        var start = BackupFile.ReadStart(path, MaxBytes);
        var frames = start[(start.IndexOf((byte)'\n') + 1)..];
        try
        {
            if (!BinaryPrimitives.TryReadUInt32BigEndian(frames, out var length) || length > frames.Length - sizeof(uint))
            {
                return null;
            }

            var shareSet = JsonNode.Parse(frames.Slice(sizeof(uint), (int)length))?["set"];
            return shareSet?["id"] is { } id && shareSet["threshold"] is { } threshold ? new(id.GetValue<string>(), threshold.GetValue<int>()) : null;
        }
        catch (Exception malformed) when (malformed is JsonException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }
}
