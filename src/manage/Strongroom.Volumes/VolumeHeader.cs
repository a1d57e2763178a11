using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Win32.SafeHandles;
using Strongroom.Files;

namespace Strongroom.Volumes;

/// <summary>A volume's first 4096 bytes: JSON, then zeros. The encrypted part starts at <see cref="ContentOffset"/>.</summary>
/// <param name="Id">vol- and 17 hexadecimal digits. It is the encryption context of the data key.</param>
/// <param name="Key">ARN of the KMS key</param>
/// <param name="DataKey">64 bytes, encrypted with the KMS key</param>
/// <param name="IsFormatted">whether the volume already has a file system</param>
internal sealed record VolumeHeader(string Id, VolumeKind Kind, string Key, byte[] DataKey, bool IsFormatted)
{
    public const int Size = 4096;
    public const long ContentOffset = 1 << 20;
    private const int Version = 1;
    private const string VersionMember = "strongroom_volume";
    private static readonly JsonSerializerOptions Readable = new() { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Opens a volume and locks it (flock(2)), so that no other command can change it meanwhile.</summary>
    /// <exception cref="VolumeException">Another command has locked the volume.</exception>
    public static FileStream OpenLocked(string path)
    {
        RequireNoDirectory(path);
        try
        {
            return new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.None, bufferSize: 0);
        }
        catch (IOException) when (File.Exists(path))
        {
            throw new VolumeException($"Another command is using {path}.");
        }
    }

    /// <exception cref="VolumeException">The file is not a volume, or was made by a newer version.</exception>
    public static VolumeHeader Read(string path)
    {
        RequireNoDirectory(path);
        using var file = File.OpenHandle(path, share: FileShare.ReadWrite);
        return Read(file, path);
    }

    /// <exception cref="VolumeException">The file is not a volume, or was made by a newer version.</exception>
    public static VolumeHeader Read(SafeFileHandle file, string path)
    {
        var bytes = new byte[Size];
        if (RandomAccess.Read(file, bytes, 0) != Size)
        {
            throw NotAVolumeError(path);
        }

        try
        {
            var length = bytes.AsSpan().IndexOf((byte)0); // zeros follow the JSON
            var members = JsonNode.Parse(bytes.AsSpan(0, Math.Max(length, 0)), documentOptions: new JsonDocumentOptions { MaxDepth = 2 })?.AsObject();
            if (members?[VersionMember] is not JsonValue version)
            {
                throw NotAVolumeError(path);
            }

            if (version.GetValue<int>() != Version)
            {
                throw new VolumeException($"{path} was made by a newer release of Strongroom (volume format {version}; this release reads format {Version}).");
            }

            var kind = Enum.Parse<VolumeKind>(Text("kind"), ignoreCase: true);
            var isFormatted = members["is_formatted"]!.GetValue<int>() == 1;
            return new(Text("id"), kind, Text("key"), Convert.FromBase64String(Text("data_key")), isFormatted);

            string Text(string name) => members[name]!.GetValue<string>();
        }
        catch (Exception damaged) when (damaged is JsonException or InvalidOperationException or FormatException or ArgumentException or NullReferenceException)
        {
            throw NotAVolumeError(path);
        }
    }

    /// <summary>
    /// Writes the header and makes it durable. Formatting changes only one byte of the header (is_formatted),
    /// so a power loss during that write can't damage it.
    /// </summary>
    /// <exception cref="IOException">The header was not written.</exception>
    public void Write(SafeFileHandle file, string path)
    {
        var members = new JsonObject
        {
            [VersionMember] = Version,
            ["is_formatted"] = IsFormatted ? 1 : 0,
            ["id"] = Id,
            ["kind"] = Kind.ToString().ToLowerInvariant(),
            ["key"] = Key,
            ["data_key"] = Convert.ToBase64String(DataKey),
        };
        var text = members.ToJsonString(Readable) + "\n";
        var bytes = new byte[Size];
        if (!Encoding.UTF8.TryGetBytes(text, bytes.AsSpan(0, Size - 1), out _))
        {
            throw new VolumeException($"The data key's ciphertext is too long for a volume: {DataKey.Length} bytes.");
        }

        RandomAccess.Write(file, bytes, 0);
        DiskSync.File(file, path);
    }

    // Users who know umount often give the directory in which a volume is mounted.
    private static void RequireNoDirectory(string path)
    {
        if (Directory.Exists(path))
        {
            throw new VolumeException(
                $"{path} is a directory.",
                "Name the volume itself, which is a file or a block device, not the directory where it is mounted."
            );
        }
    }

    private static VolumeException NotAVolumeError(string path) => new($"{path} is not a Strongroom volume.");
}
