using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Strongroom.AdminCli.Terminal;

/// <summary>
/// The file that a command writes for its caller. It gets its final name only when it is complete, and it replaces no other file.
/// If root runs a command, the command runs as the owner of DIR (<see cref="DeploymentOwner"/>). The owner often can't write where root can. So root's process
/// opens the file, and passes the open file to the command's process.
/// </summary>
internal sealed partial class OutputFile : IDisposable
{
    private const string DescriptorVariable = "STRONGROOM_OUTPUT_DESCRIPTOR";
    private const int SetFlags = 2; // F_SETFD

    private readonly string _path;
    private readonly FileStream _draft;

    private OutputFile(string path)
    {
        _path = RequireUnusedPath(path);
        try
        {
            var options = new FileStreamOptions
            {
                Mode = FileMode.Create,
                Access = FileAccess.Write,
                UnixCreateMode = PrivateFile.OwnerOnly,
            };
            _draft = new FileStream(DraftPath, options);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new RefusalException($"{path} can't be written: {error.Message}", inner: error);
        }
    }

    /// <summary>Commands that have this option write their file with <see cref="WriteAsync"/>.</summary>
    public static Option<string?> Option { get; } =
        new("--out") { Description = "file to write (default: DIR/backups/CLUSTER-TIME.backup)", HelpName = "FILE" };

    private string DraftPath => _path + ".new";

    /// <summary>Opens the file that a command line names, for the command's process. Returns null if the command line names no file.</summary>
    public static OutputFile? Open(ParseResult parsed) =>
        parsed.CommandResult.Command.Options.Contains(Option) && parsed.GetValue(Option) is { } given ? new OutputFile(Path.GetFullPath(given)) : null;

    public static string RequireUnusedPath(string path)
    {
        if (File.Exists(path))
        {
            throw new RefusalException($"{path} already exists, and is not overwritten.");
        }

        return path;
    }

    /// <summary>Copies a file to the path that the caller wants. The copy is durable when this method returns.</summary>
    public static async Task WriteAsync(string source, string path, CancellationToken cancel)
    {
        // If root started the command, root's process has opened the file, and renames it afterwards.
        var inheritedDescriptor = Environment.GetEnvironmentVariable(DescriptorVariable);
        using var ownFile = inheritedDescriptor is null ? new OutputFile(path) : null;
        await using var target = ownFile?._draft ?? OpenInheritedFile(inheritedDescriptor!);
        await using (var input = File.OpenRead(source))
        {
            await input.CopyToAsync(target, cancel);
        }

        await target.FlushAsync(cancel);
        DiskSync.File(target.SafeFileHandle, path);
        ownFile?.RenameDraft();

        static FileStream OpenInheritedFile(string descriptor) =>
            new(new SafeFileHandle(nint.Parse(descriptor, CultureInfo.InvariantCulture), ownsHandle: true), FileAccess.Write);
    }

    /// <summary>Lets a process write to the open file. Call this before the process starts.</summary>
    public void HandTo(ProcessStartInfo start)
    {
        if (fcntl(_draft.SafeFileHandle, SetFlags, 0) != 0) // clears FD_CLOEXEC
        {
            throw new IOException($"{DraftPath}: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        start.Environment[DescriptorVariable] = _draft.SafeFileHandle.DangerousGetHandle().ToString(CultureInfo.InvariantCulture);
    }

    /// <summary>Gives the complete file its final name.</summary>
    public void RenameDraft()
    {
        File.Move(DraftPath, _path);
        DiskSync.DirectoryOf(_path);
    }

    /// <summary>Deletes the draft, unless <see cref="RenameDraft"/> has already renamed it.</summary>
    public void Dispose()
    {
        _draft.Dispose();
        File.Delete(DraftPath);
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fcntl(SafeFileHandle file, int command, int argument);
}
