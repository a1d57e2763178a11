using Strongroom.Audit;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Audit;

/// <summary>
/// Finds the folder for each HSM's log in an export. If the cluster has only one HSM, this is the export's folder itself. Otherwise each
/// HSM has a subfolder with its id as name.
/// </summary>
internal static class ExportFolders
{
    private const string HsmIds = "hsm-*";

    /// <summary>Returns the folder for an HSM's log. If an earlier export used a folder, the same folder is used again.</summary>
    /// <param name="isOnly">Whether the cluster has no other HSM.</param>
    public static string ChooseFolder(string directory, string hsm, bool isOnly)
    {
        var subfolder = Path.Combine(directory, hsm);
        var usesTopFolder = !Directory.Exists(subfolder) && (isOnly || ReadSignedEnd(directory)?.Hsm == hsm);
        return usesTopFolder ? directory : subfolder;
    }

    /// <summary>Returns the folders that contain a log. If there are none, returns the export's own folder.</summary>
    public static IReadOnlyList<string> ListLogFolders(string directory)
    {
        var hsmFolders = Directory.GetDirectories(directory, HsmIds).Order(StringComparer.Ordinal);
        string[] found = [.. hsmFolders.Prepend(directory).Where(HasLog)];
        return found.Length > 0 ? found : [directory];
    }

    /// <summary>Returns the signed end of the log in a folder, or null if there is none.</summary>
    public static AuditHead? ReadSignedEnd(string directory)
    {
        var end = Path.Combine(directory, LogFiles.End);
        return File.Exists(end) ? AuditHead.FromJson(SavedText.ReadFile(end)) : null;
    }

    private static bool HasLog(string directory) => File.Exists(Path.Combine(directory, LogFiles.End)) || LogFiles.Segments(directory).Count > 0;
}
