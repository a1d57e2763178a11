using System.Runtime.InteropServices;

namespace Strongroom.HsmHost.Hardening;

/// <summary>
/// Replaces the process with a new one that runs the same program in a cleared environment. This is for commands that a person types, such
/// as unseal. The environment of a shell is never clean, and could have loaded other code into the process. Such a process must not read
/// the passphrase.
/// </summary>
internal static unsafe partial class Restart
{
    /// <summary>Restarts the program. Returns only if the environment is already clean.</summary>
    /// <exception cref="StartRefusedException">execve failed.</exception>
    public static void WithCleanEnvironment()
    {
        if (ClosedStart.Refuse(Environment.GetEnvironmentVariables()) is null)
        {
            return;
        }

        // An emulator, as on Apple's processors, can put itself before the program in the command line.
        var arguments = File.ReadAllText("/proc/self/cmdline").Split('\0')[..^1];
        if (Path.GetFileName(Environment.ProcessPath) != "dotnet")
        {
            arguments = arguments[^Environment.GetCommandLineArgs().Length..];
        }

        var environment = ClosedStart.CleanEnvironment().Select(pair => $"{pair.Key}={pair.Value}").ToArray();
        Console.Out.Flush();
        _ = execve("/proc/self/exe", Native(arguments), Native(environment));
        throw new StartRefusedException($"execve(/proc/self/exe): {Marshal.GetLastPInvokeErrorMessage()}");
    }

    // The memory is never freed, because the process image that contains it is about to be replaced.
    private static byte** Native(string[] texts)
    {
        var list = (byte**)NativeMemory.AllocZeroed((nuint)texts.Length + 1, (nuint)sizeof(byte*));
        for (var i = 0; i < texts.Length; i++)
        {
            list[i] = (byte*)Marshal.StringToCoTaskMemUTF8(texts[i]);
        }

        return list;
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int execve(string path, byte** arguments, byte** environment);
}
