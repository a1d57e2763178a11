using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Strongroom.HsmHost.Hardening;

/// <summary>Carries the root key through execve(2), in the kernel's memory. The pipe contains the key's 32 bytes, and then a text.</summary>
internal static partial class KeyPipe
{
    // A pipe takes this much without a reader. See pipe(7).
    private const int MaxLength = 4096;

    private const int SetDescriptorFlags = 2;

    /// <summary>Returns the end for reading. No child process inherits it.</summary>
    public static SafeFileHandle Fill(ReadOnlySpan<byte> key, string text)
    {
        var rest = Encoding.UTF8.GetBytes(text);
        if (key.Length + rest.Length > MaxLength)
        {
            throw new IOException("the pipe for the root key can't be created");
        }

        SafeFileHandle.CreateAnonymousPipe(out var readEnd, out var writeEnd);
        using var input = new FileStream(writeEnd, FileAccess.Write, bufferSize: 0);
        input.Write(key);
        input.Write(rest);
        return readEnd;
    }

    /// <summary>Keeps a descriptor open in the next program, and returns it.</summary>
    public static int PassOn(int descriptor) =>
        fcntl(descriptor, SetDescriptorFlags, 0) == 0 ? descriptor : throw new IOException($"fcntl: {Marshal.GetLastPInvokeErrorMessage()}");

    /// <summary>Empties and closes a pipe that <see cref="PassOn"/> has kept open. Returns null if it has too few bytes.</summary>
    public static string? Drain(int descriptor, Span<byte> key)
    {
        using var output = new FileStream(new SafeFileHandle(descriptor, ownsHandle: true), FileAccess.Read, bufferSize: 0);
        if (output.ReadAtLeast(key, key.Length, throwOnEndOfStream: false) < key.Length)
        {
            CryptographicOperations.ZeroMemory(key);
            return null;
        }

        var text = new byte[MaxLength];
        return Encoding.UTF8.GetString(text, 0, output.ReadAtLeast(text, text.Length, throwOnEndOfStream: false));
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fcntl(int descriptor, int command, int argument);
}
