using System.ComponentModel;
using System.Diagnostics;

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
    };

    /// <summary>Runs a program and waits until it ends.</summary>
    /// <param name="input">its standard input; secrets must be passed only in this way</param>
    /// <returns>its output</returns>
    /// <exception cref="VolumeException">The program is not installed, or it failed.</exception>
    public static async Task<string> RunAsync(string program, string[] arguments, ReadOnlyMemory<byte> input = default)
    {
        using var process = Start(program, arguments);
        var (output, errors) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        try
        {
            await process.StandardInput.BaseStream.WriteAsync(input);
            process.StandardInput.Close();
        }
        catch (IOException)
        {
            // The program has already ended. Its error output says why.
        }

        await process.WaitForExitAsync();
        return process.ExitCode == 0 ? await output : throw new VolumeException($"{program} {string.Join(' ', arguments)} failed: {(await errors).Trim()}");
    }

    private static Process Start(string program, string[] arguments)
    {
        // Some users do not have these folders in PATH.
        var path = Array.Find([$"/usr/sbin/{program}", $"/sbin/{program}", $"/usr/bin/{program}", $"/bin/{program}"], File.Exists);
        try
        {
            return Process.Start(
                new ProcessStartInfo(path ?? program, arguments)
                {
                    RedirectStandardInput = true,
                    RedirectStandardOutput = true,
                    RedirectStandardError = true,
                }
            )!;
        }
        catch (Win32Exception)
        {
            throw new VolumeException($"{program} is not installed.", $"apt-get install {Packages[program]}");
        }
    }
}
