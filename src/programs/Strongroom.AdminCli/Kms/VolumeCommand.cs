using System.Globalization;
using System.Text.Json.Nodes;
using Strongroom.Aws.Clients;
using Strongroom.Volumes;

namespace Strongroom.AdminCli.Kms;

/// <summary><c>strongroom volume</c> manages file systems that can be mounted only if the KMS allows it. See docs/use-cases/disks.md.</summary>
internal static class VolumeCommand
{
    private static readonly Argument<string> Volume = new("FILE") { Description = "the volume: a file or a block device" };
    private static readonly Option<string?> Size = new("--size") { Description = "of a new file, e.g. 500M, 20G or 2T", HelpName = "SIZE" };
    private static readonly Option<string> Key = NewOption.Required("--kms-key", "the KMS key: id, ARN or alias", "KEY");
    private static readonly Option<string?> NewKey = new("--kms-key") { Description = "another KMS key for the copy: id, ARN or alias", HelpName = "KEY" };
    private static readonly Option<string?> Grantee = new("--grantee")
    {
        Description = "ARN of a user or role that gets a grant only for this volume's data key",
        HelpName = "ARN",
    };
    private static readonly Option<string?> Kind = new Option<string?>("--kind")
    {
        Description = "ext4 needs no device mapper, but leaves file sizes, times and modes unencrypted (default: luks2)",
        HelpName = "luks2|ext4",
    }.AcceptOnlyFromAmong(StringComparer.OrdinalIgnoreCase, "luks2", "ext4");
    private static readonly Argument<string> MountPoint = new("FOLDER") { Description = "an empty folder to mount it at" };
    private static readonly Argument<string> CopyFile = new("COPY") { Description = "a new file" };

    public static Command Create() =>
        ExampleHelp.Group(
            "volume",
            "Manage disks and disk images that can be mounted only if the KMS allows it.",
            "strongroom volume create --help",
            CommandLineOptions.Command(
                "create",
                "Create a volume. Its data key is never shown.",
                "strongroom volume create data.volume --size 10G --kms-key alias/volumes",
                CreateAsync,
                Volume,
                Size,
                Key,
                Grantee,
                Kind
            ),
            CommandLineOptions.Command(
                "mount",
                "Have the KMS decrypt the data key, and mount the volume.",
                "strongroom volume mount data.volume /srv/data",
                MountAsync,
                Volume,
                MountPoint
            ),
            CommandLineOptions.Command("unmount", "Unmount a volume.", "strongroom volume unmount data.volume", UnmountAsync, Volume),
            CommandLineOptions.Command(
                "copy",
                "Copy an unmounted volume, optionally under another KMS key.",
                "strongroom volume copy data.volume copy.volume --kms-key alias/archive",
                CopyAsync,
                Volume,
                CopyFile,
                NewKey
            ),
            CommandLineOptions.Command(
                "show",
                "Show a volume's id and KMS key, and where it is mounted.",
                "strongroom volume show data.volume",
                DescribeAsync,
                Volume,
                CommandLineOptions.Json
            )
        );

    private static async Task CreateAsync(ParseResult parsed, CancellationToken cancel)
    {
        var path = parsed.GetValue(Volume)!;
        using var kms = ConnectToKms();
        VolumeKind? kind = parsed.GetValue(Kind) is { } named ? Enum.Parse<VolumeKind>(named, ignoreCase: true) : null;
        var size = ParseSize(parsed.GetValue(Size), path);
        var key = parsed.GetValue(Key)!;
        var grantee = parsed.GetValue(Grantee);
        var (id, grant) = await new VolumeControl(kms).CreateAsync(path, size, kind, key, grantee, cancel);
        Screen.Done($"{id} in {path}{(grant is null ? "" : $", grant {grant}")}");
        Screen.Line("Next, as root:");
        Screen.Command(OwnCommand.Of("volume mount", path, "/mnt"));
    }

    private static async Task MountAsync(ParseResult parsed, CancellationToken cancel)
    {
        using var kms = ConnectToKms();
        await new VolumeControl(kms).AttachAsync(parsed.GetValue(Volume)!, parsed.GetValue(MountPoint)!, cancel);
        Screen.Done($"{parsed.GetValue(Volume)} is mounted at {parsed.GetValue(MountPoint)}");
    }

    private static async Task UnmountAsync(ParseResult parsed, CancellationToken cancel)
    {
        await VolumeControl.DetachAsync(parsed.GetValue(Volume)!);
        Screen.Done($"{parsed.GetValue(Volume)} is unmounted");
    }

    private static async Task CopyAsync(ParseResult parsed, CancellationToken cancel)
    {
        using var kms = ConnectToKms();
        var id = await new VolumeControl(kms).CopyAsync(parsed.GetValue(Volume)!, parsed.GetValue(CopyFile)!, parsed.GetValue(NewKey), cancel);
        Screen.Done($"{id} in {parsed.GetValue(CopyFile)}");
    }

    private static async Task DescribeAsync(ParseResult parsed, CancellationToken cancel)
    {
        var (id, kind, key, mounts) = await VolumeControl.DescribeAsync(parsed.GetValue(Volume)!);
        var mountedAt = mounts.Length == 0 ? new Cell("-", Data: new JsonArray()) : Cell.List(mounts, " ");
        Cell[] row = [id, kind.ToString().ToLowerInvariant(), key, mountedAt];
        Results.Print(parsed, ["volume", "kind", "KMS key", "mounted at"], [row]);
    }

    private static VolumeKeys ConnectToKms() => new(KmsAccess.Read(Environment.GetEnvironmentVariable), TimeProvider.System);

    // Parses a size such as 10G. A block device needs no size, and then gets 0.
    internal static long ParseSize(string? size, string path)
    {
        if (size is null)
        {
            return VolumeControl.IsDevice(path) ? 0 : throw new RefusalException("A new file needs --size, e.g. --size 10G.");
        }

        var unitIndex = size is "" ? -1 : "KMGT".IndexOf(char.ToUpperInvariant(size[^1]), StringComparison.Ordinal);
        if (unitIndex < 0 || !long.TryParse(size[..^1], NumberStyles.None, CultureInfo.InvariantCulture, out var number) || number is <= 0 or >= 1 << 20)
        {
            throw new RefusalException($"'{size}' is not a size. Write a whole number followed by K, M, G or T, e.g. 10G.");
        }

        var unitBytes = 1024L << (10 * unitIndex); // K is 2^10, M is 2^20, and so on
        return number * unitBytes;
    }
}
