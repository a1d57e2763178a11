using System.Globalization;
using System.Text.Json.Nodes;
using Strongroom.Aws.Clients;
using Strongroom.Volumes;

namespace Strongroom.AdminCli.Kms;

/// <summary><c>strongroom volume</c> manages file systems that can be mounted only if the KMS allows it. See docs/use-cases/disks.md.</summary>
internal static class VolumeCommand
{
    private static readonly Option<string> Volume = new("--file")
    {
        Description = "the volume: a file or a block device",
        HelpName = "FILE",
        Required = true,
    };
    private static readonly Option<string?> Size = new("--size") { Description = "of a new file, e.g. 500M, 20G or 2T", HelpName = "SIZE" };
    private static readonly Option<string> Key = new("--key")
    {
        Description = "the KMS key: id, ARN or alias",
        HelpName = "KEY",
        Required = true,
    };
    private static readonly Option<string?> NewKey = new("--key") { Description = "another KMS key for the copy: id, ARN or alias", HelpName = "KEY" };
    private static readonly Option<string?> Grantee = new("--grantee")
    {
        Description = "ARN of a user or role that gets a grant only for this volume's data key",
        HelpName = "ARN",
    };
    private static readonly Option<string?> Kind = new Option<string?>("--kind")
    {
        Description = "luks2, or ext4 where the kernel has no device mapper (default: the format that this machine can mount)",
        HelpName = "luks2|ext4",
    }.AcceptOnlyFromAmong(StringComparer.OrdinalIgnoreCase, "luks2", "ext4");
    private static readonly Option<string> At = new("--at")
    {
        Description = "an empty directory",
        HelpName = "DIR",
        Required = true,
    };
    private static readonly Option<string> To = new("--to")
    {
        Description = "a new file",
        HelpName = "FILE",
        Required = true,
    };

    public static Command Create() =>
        ExampleHelp.Add(
            new Command("volume", "Manage disks and disk images that can be mounted only if the KMS allows it.")
            {
                CommandLineOptions.Command(
                    "create",
                    "Create a volume. Its data key is never shown.",
                    "strongroom volume create --file data.volume --size 10G --key alias/volumes",
                    CreateAsync,
                    Volume,
                    Size,
                    Key,
                    Grantee,
                    Kind
                ),
                CommandLineOptions.Command(
                    "attach",
                    "Have the KMS decrypt the data key, and mount the volume.",
                    "strongroom volume attach --file data.volume --at /srv/data",
                    AttachAsync,
                    Volume,
                    At
                ),
                CommandLineOptions.Command("detach", "Unmount a volume.", "strongroom volume detach --file data.volume", DetachAsync, Volume),
                CommandLineOptions.Command(
                    "copy",
                    "Copy a detached volume, optionally under another KMS key.",
                    "strongroom volume copy --file data.volume --to copy.volume --key alias/archive",
                    CopyAsync,
                    Volume,
                    To,
                    NewKey
                ),
                Describe(),
            },
            "strongroom volume create --help"
        );

    private static Command Describe()
    {
        var describe = CommandLineOptions.Command(
            "describe",
            "Show a volume's id and KMS key, and where it is mounted.",
            "strongroom volume describe --file data.volume",
            DescribeAsync,
            Volume,
            CommandLineOptions.Json
        );
        describe.Aliases.Add("list");
        return describe;
    }

    private static async Task<int> CreateAsync(ParseResult parsed, CancellationToken cancel)
    {
        var path = parsed.GetValue(Volume)!;
        using var kms = Kms();
        var kind = parsed.GetValue(Kind) is { } named ? Enum.Parse<VolumeKind>(named, ignoreCase: true) : VolumeControl.DefaultKind;
        var (id, grant, hasRoom) = await new VolumeControl(kms).CreateAsync(
            path,
            Bytes(parsed.GetValue(Size), path),
            kind,
            parsed.GetValue(Key)!,
            parsed.GetValue(Grantee),
            cancel
        );
        Screen.Done($"{id} in {path}{(grant is null ? "" : $", grant {grant}")}");
        WarnOfMissingRoom(path, hasRoom);
        Screen.Line("Next, as root:");
        Screen.Command(OwnCommand.Of("volume attach", "--file", path, "--at", "/mnt"));
        return 0;
    }

    private static async Task<int> AttachAsync(ParseResult parsed, CancellationToken cancel)
    {
        using var kms = Kms();
        await new VolumeControl(kms).AttachAsync(parsed.GetValue(Volume)!, parsed.GetValue(At)!, cancel);
        Screen.Done($"{parsed.GetValue(Volume)} is mounted at {parsed.GetValue(At)}");
        return 0;
    }

    private static async Task<int> DetachAsync(ParseResult parsed, CancellationToken cancel)
    {
        await VolumeControl.DetachAsync(parsed.GetValue(Volume)!);
        Screen.Done($"{parsed.GetValue(Volume)} is detached");
        return 0;
    }

    private static async Task<int> CopyAsync(ParseResult parsed, CancellationToken cancel)
    {
        using var kms = Kms();
        var (id, hasRoom) = await new VolumeControl(kms).CopyAsync(parsed.GetValue(Volume)!, parsed.GetValue(To)!, parsed.GetValue(NewKey), cancel);
        Screen.Done($"{id} in {parsed.GetValue(To)}");
        WarnOfMissingRoom(parsed.GetValue(To)!, hasRoom);
        return 0;
    }

    private static async Task<int> DescribeAsync(ParseResult parsed, CancellationToken cancel)
    {
        var (id, kind, key, mounts) = await VolumeControl.DescribeAsync(parsed.GetValue(Volume)!);
        Results.Print(
            parsed,
            ["volume", "kind", "KMS key", "mounted at"],
            [
                [id, kind.ToString().ToLowerInvariant(), key, mounts.Length == 0 ? new Cell("-", Data: new JsonArray()) : Cell.List(mounts, " ")],
            ]
        );
        return 0;
    }

    private static void WarnOfMissingRoom(string path, bool hasRoom)
    {
        if (!hasRoom)
        {
            Screen.Warning($"The disk has less room than {path} may take. When it is full, writes to the volume are lost.");
        }
    }

    private static VolumeKeys Kms() => new(KmsAccess.Read(Environment.GetEnvironmentVariable), TimeProvider.System);

    internal static long Bytes(string? size, string path)
    {
        if (size is null)
        {
            return VolumeControl.IsDevice(path) ? 0 : throw new RefusalException("A new file needs --size, e.g. --size 10G.");
        }

        var shift = "KMGT".IndexOf(char.ToUpperInvariant(size.Length > 0 ? size[^1] : ' '), StringComparison.Ordinal);
        return shift >= 0 && long.TryParse(size[..^1], NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number is > 0 and < 1 << 20
            ? number << (10 * (shift + 1))
            : throw new RefusalException($"'{size}' is not a size. Write a whole number followed by K, M, G or T, e.g. 10G.");
    }
}
