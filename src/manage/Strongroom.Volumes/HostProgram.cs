using System.ComponentModel;
using System.Diagnostics;
using Strongroom.Files;

namespace Strongroom.Volumes;

/// <summary>Runs a program of the system, such as mount.</summary>
internal static class HostProgram
{
    // The Debian package of each program.
    private static readonly Dictionary<string, string> Packages = new()
    {
        ["cryptsetup"] = "cryptsetup-bin",
        ["mkfs.ext4"] = "e2fsprogs",
        ["losetup"] = "mount",
        ["mount"] = "mount",
        ["umount"] = "mount",
        ["blockdev"] = "util-linux",
        ["cp"] = "coreutils",
        ["realpath"] = "coreutils",
    };

    /// <summary>Runs a program and waits until it ends.</summary>
    /// <param name="input">its standard input; secrets must be passed only in this way</param>
    /// <exception cref="VolumeException">The program is not installed, or it failed.</exception>
    public static async Task<string> RunAsync(string program, string[] arguments, ReadOnlyMemory<byte> input = default)
    {
        // Some users do not have these folders in PATH.
        var path = Array.Find([$"/usr/sbin/{program}", $"/sbin/{program}", $"/usr/bin/{program}", $"/bin/{program}"], File.Exists);
        try
        {
            var (exitCode, output, errors) = await ChildProcess.CaptureAsync(new ProcessStartInfo(path ?? program, arguments), input, CancellationToken.None);
            return exitCode == 0 ? output : throw new VolumeException($"{program} {string.Join(' ', arguments)} failed: {errors.Trim()}");
        }
        catch (Win32Exception)
        {
            throw new VolumeException($"{program} is not installed.", $"apt-get install {Packages[program]}");
        }
    }
}
