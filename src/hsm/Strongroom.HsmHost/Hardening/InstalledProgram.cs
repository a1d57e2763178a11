using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Strongroom.Files;

namespace Strongroom.HsmHost.Hardening;

/// <summary>The file from which this process was started. An update may have replaced it since. A planned restart gives it the root key.</summary>
/// <param name="path">Read it at the start, because the kernel marks the path of a replaced program as deleted.</param>
internal sealed partial class InstalledProgram(string path)
{
    private const int HashLength = 64;

    private static readonly TimeSpan StartsWithin = TimeSpan.FromSeconds(45);

    public string Path => path;

    /// <summary>Returns how a user other than root could get a key that this program receives. Returns null if nobody could.</summary>
    public string? FindExposure(FipsSettings? fips)
    {
        string[] folders =
        [
            System.IO.Path.GetDirectoryName(path)!,
            .. Environment.GetEnvironmentVariable("DOTNET_ROOT") is { } runtime ? [runtime] : (string[])[],
        ];
        string[] module = fips is null ? [] : [fips.Module, fips.Config];
        if (
            folders.Select(RootOnlyFiles.FindChangeableIn).Concat(module.Select(RootOnlyFiles.FindChangeable)).FirstOrDefault(found => found is not null) is
            { } file
        )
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
    public async Task<Version> TryStartAsync(string stateDirectory, CancellationToken cancel)
    {
        var start = new ProcessStartInfo(path, ["try-start", "--state", stateDirectory]);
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

            var cause = errors.Split('\n')[0];
            throw new StartRefusedException(
                cause.Contains("try-start", StringComparison.Ordinal) ? $"{path} is older than the running HSM" : $"{path} does not start: {cause}"
            );
        }
        catch (Exception failed)
            when (failed is System.ComponentModel.Win32Exception || (failed is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            throw new StartRefusedException($"{path} does not start: {failed.Message}");
        }
    }

    /// <summary>Returns the program's SHA-256. The packages state it in a file beside the program, because only root can read the program itself.</summary>
    public string? FindHash()
    {
        try
        {
            using var program = File.OpenRead(path);
            return Convert.ToHexStringLower(SHA256.HashData(program));
        }
        catch (UnauthorizedAccessException)
        {
            var stated = File.Exists(path + ".sha256") ? File.ReadAllText(path + ".sha256").Split(' ')[0].Trim() : "";
            return stated.Length == HashLength && stated.All(char.IsAsciiHexDigitLower) ? stated : null;
        }
    }

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int access(string path, int mode);
}
