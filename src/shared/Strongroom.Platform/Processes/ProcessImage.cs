using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Strongroom.Files;

/// <summary>Lets this process run another program. The process keeps its id, its children and its standard streams.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static unsafe partial class ProcessImage
{
    /// <summary>Returns only if execve(2) has failed, and says why.</summary>
    /// <param name="arguments">The first one is the program's name.</param>
    /// <param name="environment">Each variable as NAME=VALUE.</param>
    public static string Replace(string program, IEnumerable<string> arguments, IEnumerable<string> environment)
    {
        _ = execve(program, ToNative([.. arguments]), ToNative([.. environment]));
        return $"execve({program}): {Marshal.GetLastPInvokeErrorMessage()}";
    }

    // The memory is never freed, because the process image that contains it is about to be replaced.
    private static byte** ToNative(string[] texts)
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
