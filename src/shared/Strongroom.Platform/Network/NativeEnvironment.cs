using System.Runtime.InteropServices;

namespace Strongroom.Files;

/// <summary>The environment variables that OpenSSL reads on Linux. .NET keeps its own copy for itself and for child processes.</summary>
public static partial class NativeEnvironment
{
    /// <summary>Sets a variable only for the native libraries of this process. Call this before the program starts a thread.</summary>
    public static void Set(string name, string value)
    {
        // .NET makes its own copy of the environment at its first change. Trigger that now, so it keeps the old value.
        Environment.SetEnvironmentVariable(name, Environment.GetEnvironmentVariable(name));
        _ = setenv(name, value, overwrite: 1);
    }

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int setenv(string name, string value, int overwrite);
}
