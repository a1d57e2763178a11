using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Machines.Etcd.Configuration;

namespace Strongroom.Deployment.Disk;

/// <summary>
/// Corrects the absolute paths in DIR's files after DIR was moved or copied. They are absolute because shells and the PKCS#11 library
/// need that. No HSM or server of DIR may be starting. An interrupted correction continues at the next start.
/// </summary>
internal sealed partial class FolderMove(Layout layout)
{
    private static readonly string[] SettingsFiles =
    [
        "strongroom.json",
        "init.json",
        "journal.json",
        "fips.json",
        "client/strongroom-pkcs11.json",
        "kms/kms.json",
        "xks/xks.json",
        "console/console.json",
    ];

    /// <summary>Corrects the paths of DIR and of the programs, for a command that starts DIR.</summary>
    public void CorrectPathsForStart()
    {
        // While a supervisor runs, DIR has not moved. It may only be reachable by a second path.
        if (PidFile.FindSupervisorPid(layout) is null)
        {
            CorrectPaths();
        }

        ShellEnvironment.WritePaths(layout);
    }

    /// <summary>If DIR has moved, replaces its former path in all its files.</summary>
    public void CorrectPaths()
    {
        string[] hsmFolders = IfPresent.ListFolders(layout.Hsms);
        var recordedRoots = hsmFolders.Select(FindFormerRoot).Prepend(ShellEnvironment.FindRoot(layout));
        string[] formerRoots = [.. recordedRoots.OfType<string>().Distinct().Except([layout.Root])];
        if (formerRoots is [])
        {
            return;
        }

        using var heldLock = FileLock.Take(Path.Combine(layout.Root, "move.lock"));
        foreach (var formerRoot in formerRoots)
        {
            new LentFiles(layout).Move(file => Relocate(file, formerRoot));
            CorrectEnvFiles(formerRoot);
            CorrectRepositoryFiles(hsmFolders, formerRoot);

            // Correct hsm.json and DIR/env last. After an interruption, the next run finds the former path in them.
            var hsmSettings = hsmFolders.Select(hsm => Path.Combine(hsm, "hsm.json"));
            foreach (var file in SettingsFiles.Select(name => Path.Combine(layout.Root, name)).Concat(hsmSettings))
            {
                CorrectJsonPaths(file, formerRoot);
            }
        }

        ShellEnvironment.WritePaths(layout);
    }

    /// <summary>Replaces DIR's former path in the strings of a JSON file, and keeps its comments.</summary>
    public void CorrectJsonPaths(string file, string formerRoot)
    {
        if (!File.Exists(file))
        {
            return;
        }

        var text = SavedText.ToUtf8(File.ReadAllBytes(file));
        var result = new List<byte>();
        var copiedUpTo = 0;
        var reader = new Utf8JsonReader(text, new JsonReaderOptions { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip });
        try
        {
            while (reader.Read())
            {
                if (reader.TokenType == JsonTokenType.String && Relocate(reader.GetString()!, formerRoot) is { } moved)
                {
                    result.AddRange(text.AsSpan()[copiedUpTo..((int)reader.TokenStartIndex + 1)]);
                    result.AddRange(JsonEncodedText.Encode(moved, JavaScriptEncoder.UnsafeRelaxedJsonEscaping).EncodedUtf8Bytes);
                    copiedUpTo = (int)reader.BytesConsumed - 1; // both quotation marks are kept
                }
            }
        }
        catch (JsonException)
        {
            return; // The file's reader reports the damage.
        }

        if (copiedUpTo > 0)
        {
            Replace(file, [.. result, .. text.AsSpan(copiedUpTo)]);
        }
    }

    // Returns a path or an etcd URL with DIR's new location. Returns null if it names nothing in the former DIR.
    private string? Relocate(string text, string formerRoot)
    {
        if (text.StartsWith("etcd://", StringComparison.Ordinal))
        {
            string RelocateOption(Match file) => Relocate(Uri.UnescapeDataString(file.Value), formerRoot) is { } path ? EtcdAccess.Escape(path) : file.Value;
            var moved = FileOption().Replace(text, RelocateOption);
            return moved == text ? null : moved;
        }

        // DIR may have moved into a subfolder of formerRoot. Then a corrected path still begins with formerRoot.
        var isCorrected = IsIn(layout.Root, formerRoot) && IsIn(text, layout.Root);
        return IsIn(text, formerRoot) && !isCorrected ? layout.Root + text[formerRoot.Length..] : null;
    }

    private void CorrectEnvFiles(string formerRoot)
    {
        var oldLine = Applications.SourceLine(new Layout(formerRoot));
        var newLine = Applications.SourceLine(layout);
        foreach (var file in IfPresent.ListFiles(layout.Customer, "*.env"))
        {
            var lines = File.ReadAllLines(file);
            if (lines.Contains(oldLine))
            {
                Replace(file, Encoding.UTF8.GetBytes(string.Concat(lines.Select(line => (line == oldLine ? newLine : line) + "\n"))));
            }
        }
    }

    // The settings of the present and the former backup repositories can name a file with S3's access key.
    private void CorrectRepositoryFiles(string[] hsmFolders, string formerRoot)
    {
        // Change nothing if the cluster has other machines. They share these settings, and their DIR has not moved.
        var members = hsmFolders.SelectMany(HsmPlace.Read);
        var memberFolders = members.Select(member => Path.Combine(layout.Hsms, member.Hsm));
        var hasOtherMachines = memberFolders.Except(hsmFolders).Any();
        if (hasOtherMachines || !Directory.Exists(layout.Regions))
        {
            return;
        }

        foreach (var file in Directory.GetFiles(layout.Regions, "*.json", SearchOption.AllDirectories))
        {
            CorrectJsonPaths(file, formerRoot);
        }
    }

    // Derives DIR's former path from the HSM's store or etcd certificate, which is FORMER/clusters/FILE.
    // Returns null unless FILE also exists in the present DIR/clusters.
    private string? FindFormerRoot(string hsmFolder)
    {
        var store = ClusterStore.ReadClusterId(hsmFolder) is null ? "" : ClusterStore.ReadStoreLocation(hsmFolder)!;
        var file = EtcdAccess.Parse(store)?.Certificate ?? store;
        var rootLength = file.LastIndexOf("/clusters/", StringComparison.Ordinal);
        return rootLength > 0 && File.Exists(layout.Root + file[rootLength..]) ? file[..rootLength] : null;
    }

    private static bool IsIn(string path, string folder) => (path + "/").StartsWith(folder + "/", StringComparison.Ordinal);

    // A file in a shared folder belongs to the servers' user, so it is replaced by a new file.
    // Any other file keeps its owner and ACL, because they may give applications access.
    private static void Replace(string file, byte[] content)
    {
        if (SharedFolder.IsShared(Path.GetDirectoryName(file)!))
        {
            DurableFile.Replace(file, content, PrivateFile.OwnerOnly);
            return;
        }

        DurableFile.Update(file, content);
    }

    [GeneratedRegex("(?<=[?&](ca|cert|key)=)[^&]*")]
    private static partial Regex FileOption();
}
