using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.AdminCli.Ceremony;

/// <summary>The options for commands that create an HSM: the folder of the roots that certify the HSM, and the passphrase of the identity CAs.</summary>
internal static class RootsOption
{
    private static readonly Option<string?> Folder = new("--ceremony")
    {
        Description = "folder of the two identity CAs (default: DIR/ceremony, or the folder used when the cluster's HSMs were created)",
        HelpName = "FOLDER",
    };
    private static readonly Option<string?> PassphraseFile = new("--ceremony-passphrase-file")
    {
        Description = "file whose first line is the passphrase of the identity CAs (default: ask, or read standard input)",
        HelpName = "FILE",
    };

    public static Option[] All => [Folder, PassphraseFile];

    public static Option<string?> CustomerCa { get; } =
        new("--ca-folder")
        {
            Description = "to renew the cluster's certificate: the folder of your CA. Its key has the passphrase of the identity CAs, or none",
            HelpName = "FOLDER",
        };

    public static CustomerAuthority? FindCustomerCa(ParseResult parsed) => parsed.GetValue(CustomerCa) is { } folder ? new(folder) : null;

    public static bool HasPassphraseFile(ParseResult parsed) => parsed.GetValue(PassphraseFile) is not null;

    /// <summary>Returns the folder that the option names; null if it is not given.</summary>
    public static string? FindNamed(ParseResult parsed)
    {
        if (parsed.GetValue(Folder) is not { } folder)
        {
            return null;
        }

        if (!new CeremonyRoots(folder).Exist)
        {
            throw new RefusalException($"There are no identity CAs in {folder}.");
        }

        return Path.GetFullPath(folder);
    }

    /// <summary>Returns the absolute path of the folder with the roots. Refuses a folder without roots.</summary>
    /// <param name="cluster">The id of the cluster whose roots are needed. Null if this machine does not have it yet.</param>
    /// <param name="isForNewCluster">Whether new CAs are acceptable.</param>
    public static string Find(ParseResult parsed, string? cluster = null, bool isForNewCluster = false)
    {
        var layout = parsed.Layout();
        var remembered = parsed.GetValue(Folder) is null ? FindRecordedFolder(layout, cluster) : null;
        var folder = Path.GetFullPath(parsed.GetValue(Folder) ?? remembered ?? layout.Ceremony);
        if (new CeremonyRoots(folder).Exist)
        {
            if (cluster is not null && IdentityCaId.Differs(folder, IdentityCaId.OfCluster(layout, cluster)))
            {
                Screen.Warning($"Warning: {folder} has other identity CAs than {cluster}. Name the right folder with --ceremony.");
            }

            return folder;
        }

        if (remembered is not null)
        {
            throw new RefusalException(
                $"The deployment's HSMs are certified under identity CAs that were in {folder}, and are not there now.",
                "Mount the medium that they are on, or name their folder with --ceremony."
            );
        }

        if (!isForNewCluster)
        {
            throw new RefusalException(
                $"There are no identity CAs in {folder}.",
                "Mount the medium with the cluster's identity CAs, and name their folder with --ceremony. If they are lost, see docs/operate/restore.md."
            );
        }

        throw new RefusalException(
            $"There are no identity CAs in {folder} to certify the HSM with. Name their folder with --ceremony, or make them:",
            OwnCommand.Of("ceremony create", "--out", folder)
        );
    }

    /// <summary>
    /// Returns the folder of the identity CAs that an HSM's record names, or null for the default DIR/ceremony.
    /// The cluster's own folder takes precedence, because DIR/ceremony may belong to a later cluster.
    /// If neither has CAs, the result may be a folder that no longer exists.
    /// </summary>
    internal static string? FindRecordedFolder(Layout layout, string? cluster)
    {
        var hsms = DeploymentFile.Read(layout).Hsms;
        var clusterFolder = FirstFolderOf(hsms.Where(hsm => hsm.Cluster == cluster));
        if (clusterFolder is not null && new CeremonyRoots(clusterFolder).Exist)
        {
            return clusterFolder;
        }

        var hasDefaultFolder = new CeremonyRoots(layout.Ceremony).Exist;
        return hasDefaultFolder ? null : (clusterFolder ?? FirstFolderOf(hsms));

        static string? FirstFolderOf(IEnumerable<HsmRecord> records) => records.Select(hsm => hsm.Ceremony).FirstOrDefault(folder => folder is not null);
    }

    /// <summary>Reads and checks the identity CAs' passphrase. Empty if their keys are not encrypted.</summary>
    public static byte[] ReadPassphrase(ParseResult parsed, string folder)
    {
        var file = parsed.GetValue(PassphraseFile);
        var roots = new CeremonyRoots(folder);
        return roots.ReadPassphrase(() => SecretInput.ReadExisting(file, "Passphrase of the identity CAs"));
    }

    /// <summary>Returns the given options for the identity CAs, for a command that continues this one.</summary>
    public static IEnumerable<string> OptionsToRepeat(ParseResult parsed) =>
        [.. OptionWords.OfPath(parsed, Folder), .. OptionWords.OfPath(parsed, PassphraseFile)];
}
