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

    /// <summary>Writes key and text into a new pipe. Returns its read end, which no child process inherits.</summary>
    public static SafeFileHandle CreateWithKey(ReadOnlySpan<byte> key, string text)
    {
        var textBytes = Encoding.UTF8.GetBytes(text);
        if (key.Length + textBytes.Length > MaxLength)
        {
            throw new IOException("the pipe for the root key can't be created");
        }

        SafeFileHandle.CreateAnonymousPipe(out var readEnd, out var writeEnd);
        using var writer = new FileStream(writeEnd, FileAccess.Write, bufferSize: 0);
        writer.Write(key);
        writer.Write(textBytes);
        return readEnd;
    }

    /// <summary>Keeps a descriptor open in the next program, and returns it.</summary>
    public static int KeepOpenAcrossExec(int descriptor) =>
        fcntl(descriptor, SetDescriptorFlags, 0) == 0 ? descriptor : throw new IOException($"fcntl: {Marshal.GetLastPInvokeErrorMessage()}");

    /// <summary>Reads the key, closes the pipe, and returns the text after the key. Null if the key is cut.</summary>
    public static string? Drain(int descriptor, Span<byte> key)
    {
        using var reader = new FileStream(new SafeFileHandle(descriptor, ownsHandle: true), FileAccess.Read, bufferSize: 0);
        if (reader.ReadAtLeast(key, key.Length, throwOnEndOfStream: false) < key.Length)
        {
            CryptographicOperations.ZeroMemory(key);
            return null;
        }

        var text = new byte[MaxLength];
        return Encoding.UTF8.GetString(text, 0, reader.ReadAtLeast(text, text.Length, throwOnEndOfStream: false));
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fcntl(int descriptor, int command, int argument);
}
