using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Microsoft.Win32.SafeHandles;
using Strongroom.Files;

namespace Strongroom.HsmHost.Hardening;

/// <summary>The file from which this process was started. An update may have replaced it since. A planned restart gives it the root key.</summary>
/// <param name="path">Read it at the start, because the kernel marks the path of a replaced program as deleted.</param>
internal sealed partial class InstalledProgram(string path)
{
    private const int HashLength = 64;

    private static readonly TimeSpan StartsWithin = TimeSpan.FromSeconds(45);

    public string Path => path;

    /// <summary>Names the thread strongroom-hsm. After a restart, its name is a file descriptor's number.</summary>
    public static void RestoreName()
    {
        const int SetName = 15; // PR_SET_NAME
        _ = prctl(SetName, "strongroom-hsm", 0, 0, 0);
    }

    /// <summary>Opens the present file without reading it, so that the process can run it later. The handle is invalid if the file is missing.</summary>
    public SafeFileHandle Pin()
    {
        const int PathOnly = 0x200000;
        const int CloseOnExec = 0x80000; // open(2)
        return new(open(path, PathOnly | CloseOnExec), ownsHandle: true);
    }

    /// <summary>Whether the file that <see cref="Pin"/> opened is still at the path, and was not replaced.</summary>
    public bool IsStillInstalled(SafeFileHandle pinned) => new FileInfo($"/proc/self/fd/{pinned.DangerousGetHandle()}").LinkTarget == path;

    /// <summary>Returns how a user other than root could get a key that this program receives. Returns null if nobody could.</summary>
    public string? FindExposure(FipsSettings? fips)
    {
        var folder = System.IO.Path.GetDirectoryName(path)!;
        string[] folders = ClosedStart.Runtime is { } runtime ? [folder, runtime] : [folder];
        string[] fipsFiles = fips is null ? [] : [fips.Module, fips.Config];
        var changeableInFolders = folders.Select(RootOnlyFiles.FindChangeableIn);
        var changeableFipsFiles = fipsFiles.Select(RootOnlyFiles.FindChangeable);
        if (changeableInFolders.Concat(changeableFipsFiles).FirstOrDefault(found => found is not null) is { } file)
        {
            return $"users other than root can change {file}";
        }

        // execve(2) makes a process dumpable again, unless its user can't read the program. That user could then take the key with ptrace(2).
        const int Read = 4;
        if (!Environment.IsPrivilegedProcess && access(path, Read) == 0)
        {
            return $"the HSM's user can read {path}, and so could trace its start. As root, run: chmod 711 {path}";
        }

        const string Dumpable = "/proc/sys/fs/suid_dumpable";
        return File.Exists(Dumpable) && File.ReadAllText(Dumpable).Trim() == "1"
            ? "the kernel's setting fs.suid_dumpable is 1, so its start could be traced"
            : null;
    }

    /// <summary>Lets the program read the HSM's settings and run its self-tests, without a key.</summary>
    /// <returns>The program's version.</returns>
    /// <exception cref="StartRefusedException">The program does not start.</exception>
    public async Task<Version> TryStartAsync(string stateDirectory, FipsSettings? fips, CancellationToken cancel)
    {
        // Pass the FIPS module explicitly. A changed hsm.json could name another module, which could print any version.
        string[] fipsOptions = fips is null ? [] : ["--fips-module", fips.Module, "--fips-config", fips.Config];
        var start = new ProcessStartInfo(path, ["try-start", "--state", stateDirectory, .. fipsOptions]);
        start.Environment.Clear();
        foreach (var (name, value) in ClosedStart.CleanEnvironment())
        {
            start.Environment[name] = value;
        }

        using var deadline = new AnswerDeadline(StartsWithin, cancel);
        try
        {
            var (exitCode, output, errors) = await ChildProcess.CaptureAsync(start, input: default, deadline.Token);
            if (exitCode == 0 && Version.TryParse(output.Trim(), out var version))
            {
                return version;
            }

            throw new StartRefusedException($"{path} does not start, or is older than 0.11.0: {errors.Split('\n')[0]}");
        }
        catch (Exception failed)
            when (failed is System.ComponentModel.Win32Exception || (failed is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            throw new StartRefusedException($"{path} does not start: {failed.Message}");
        }
    }

    /// <summary>Describes the program's SHA-256 for the audit log. Returns null if it is unknown.</summary>
    /// <remarks>Only root can read a packaged program. For other users, the hash is only what the package claims.</remarks>
    public string? DescribeHash()
    {
        try
        {
            using var program = File.OpenRead(path);
            return $"SHA-256 {Convert.ToHexStringLower(SHA256.HashData(program))}";
        }
        catch (UnauthorizedAccessException)
        {
            return FindClaimedHash() is { } hash ? $"whose package claims the SHA-256 {hash}" : null;
        }
    }

    /// <summary>Returns the hash in the file beside the program. Null if that file is older than the program, because it then describes an earlier one.</summary>
    internal string? FindClaimedHash()
    {
        var file = new FileInfo(path + ".sha256");
        if (!file.Exists || file.LastWriteTimeUtc < File.GetLastWriteTimeUtc(path))
        {
            return null;
        }

        var claimed = File.ReadAllText(file.FullName).Split(' ')[0].Trim();
        return claimed.Length == HashLength && claimed.All(char.IsAsciiHexDigitLower) ? claimed : null;
    }

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int access(string path, int mode);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int open(string path, int flags);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int prctl(int option, string name, nuint b, nuint c, nuint d);
}
