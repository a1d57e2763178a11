using System.Runtime.InteropServices;

namespace Strongroom.Files;

/// <summary>The environment variables that OpenSSL reads on Linux. .NET keeps its own copy for itself and for child processes.</summary>
public static partial class NativeEnvironment
{
    /// <summary>Sets a variable only for the native libraries of this process. Call this before the program starts a thread.</summary>
    public static void Set(string name, string value)
    {
        // Makes .NET copy the environment now, with the old value. It does that at its first change of a variable.
        Environment.SetEnvironmentVariable(name, Environment.GetEnvironmentVariable(name));
        _ = setenv(name, value, overwrite: 1);
    }

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int setenv(string name, string value, int overwrite);
}
