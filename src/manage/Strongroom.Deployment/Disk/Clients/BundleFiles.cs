using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Strongroom.Deployment.Clients.Bundles;

namespace Strongroom.Deployment.Disk.Clients;

/// <summary>Reads and writes bundles: an operator's FILE, its draft FILE.new, and DIR/installed.json on a client.</summary>
internal static class BundleFiles
{
    private const int MaxBytes = 256 << 10;

    public static Bundle Read(string file)
    {
        try
        {
            if (new FileInfo(file).Length > MaxBytes)
            {
                throw new JsonException("it is too large");
            }

            var bundle = SavedJson.Read(file, BundleJson.Default.Bundle) ?? throw new JsonException("it is empty");
            if (bundle.Format > Bundle.CurrentFormat)
            {
                var text = $"{file} has format {bundle.Format}; this version knows {Bundle.CurrentFormat}.";
                throw new RefusalException(text, "Upgrade Strongroom on this machine.");
            }

            if (bundle.FindInvalidMember() is { } member)
            {
                throw new JsonException($"{member} is missing or not valid");
            }

            return bundle;
        }
        catch (Exception broken) when (broken is JsonException or CryptographicException)
        {
            throw new RefusalException($"{file} is not a bundle: {broken.Message.TrimEnd('.')}.", "`strongroom app create` writes one.", broken);
        }
    }

    public static void Write(string file, Bundle bundle) => PrivateFile.Write(file, ToText(bundle));

    /// <summary>Replaces the bundle in a file, but only if the file still contains the expected one.</summary>
    public static void Update(string file, Bundle expected, Bundle updated)
    {
        var fileOrLink = new FileInfo(Path.GetFullPath(file));
        var target = fileOrLink.ResolveLinkTarget(returnFinalTarget: true) ?? fileOrLink;

        // The length test excludes a pipe, which can be read only once.
        if (target is FileInfo { Exists: true, Length: > 0 } && Read(target.FullName).IsSame(expected))
        {
            DurableFile.Update(target.FullName, Encoding.UTF8.GetBytes(ToText(updated)));
        }
    }

    /// <summary>Locks a bundle's draft against other commands that write the same bundle.</summary>
    /// <remarks>Otherwise, one command could replace the password that the other has put into the file.</remarks>
    /// <exception cref="RefusalException">Another command has written the file meanwhile, or still has the lock after 30 seconds.</exception>
    public static IDisposable LockDraft(string file)
    {
        if (Path.GetDirectoryName(file) is { Length: > 0 } folder && !Directory.Exists(folder))
        {
            throw new RefusalException($"There is no folder {folder} for {Path.GetFileName(file)}. Nothing was changed.");
        }

        var heldLock = FileLock.TryTake($"{DraftOf(file)}.lock", waits: true)
            ?? throw new RefusalException($"Another command is about to write {file}.", "End that command, or choose another --out.");
        if (File.Exists(file))
        {
            heldLock.Dispose();
            throw WrittenMeanwhile(file);
        }

        return heldLock;
    }

    public static void RequireUnwritten(string file)
    {
        if (File.Exists(file))
        {
            throw WrittenMeanwhile(file);
        }
    }

    public static bool HasDraft(string file) => File.Exists(DraftOf(file));

    public static Bundle? ReadDraft(string file) => HasDraft(file) ? Read(DraftOf(file)) : null;

    public static void WriteDraft(string file, Bundle bundle) => Write(DraftOf(file), bundle);

    public static void DeleteDraft(string file) => File.Delete(DraftOf(file));

    /// <summary>Gives the draft its final name. Fails if that file exists.</summary>
    public static void FinishDraft(string file)
    {
        File.Move(DraftOf(file), file);
        DiskSync.DirectoryOf(file);
    }

    /// <summary>Describes the credentials in DIR/env, without their secrets. Null if DIR/env is missing, or does not come from a bundle.</summary>
    public static Bundle? ReadInstalled(Layout layout) =>
        File.Exists(layout.EnvironmentFile) && File.Exists(InstalledFileIn(layout)) ? Read(InstalledFileIn(layout)) : null;

    public static bool IsInstalled(Layout layout) => File.Exists(InstalledFileIn(layout));

    public static void WriteInstalled(Layout layout, Bundle withoutSecrets) => ApplicationFile.Write(layout, InstalledFileIn(layout), ToText(withoutSecrets));

    public static void DeleteInstalled(Layout layout) => File.Delete(InstalledFileIn(layout));

    private static RefusalException WrittenMeanwhile(string file) =>
        new($"Nothing was changed, because another command has written {file} meanwhile.", "Choose another --out.");

    private static string ToText(Bundle bundle) => JsonSerializer.Serialize(bundle, BundleJson.Default.Bundle) + "\n";

    private static string DraftOf(string file) => file + ".new";

    private static string InstalledFileIn(Layout layout) => Path.Combine(layout.Root, "installed.json");
}
