using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Microsoft.Win32.SafeHandles;

namespace Strongroom.Volumes;

/// <summary>
/// Encrypts files with the kernel (fscrypt, Documentation/filesystems/fscrypt.rst), policy version 2: contents with AES-256-XTS, names with
/// AES-256-CTS. The file system gets one key, from which the kernel derives a key for each file. The kernel forgets it when the file system
/// is unmounted.
/// </summary>
internal static unsafe partial class DirectoryKey
{
    private const nuint AddKey = 0xC050_6617; // FS_IOC_ADD_ENCRYPTION_KEY
    private const nuint SetPolicy = 0x800C_6613; // FS_IOC_SET_ENCRYPTION_POLICY
    private const int ReadOnly = 0x80000; // O_RDONLY | O_CLOEXEC
    private const int KeySize = 64;
    private const uint ByIdentifier = 2; // FSCRYPT_KEY_SPEC_TYPE_IDENTIFIER

    /// <summary>Adds the key to the file system of a directory. Returns the key's identifier, 16 bytes.</summary>
    /// <exception cref="VolumeException">The kernel does not accept the key.</exception>
    public static byte[] Add(string directory, ReadOnlySpan<byte> key)
    {
        var argument = new AddKeyArgument { Type = ByIdentifier, Size = KeySize };
        try
        {
            key.CopyTo(new Span<byte>(argument.Key, KeySize));
            CallIoctl(directory, AddKey, &argument);
            return new Span<byte>(argument.Identifier, 16).ToArray();
        }
        finally
        {
            CryptographicOperations.ZeroMemory(new Span<byte>(argument.Key, KeySize));
        }
    }

    /// <summary>Encrypts all files that will be created in a directory. The directory must be empty.</summary>
    /// <exception cref="VolumeException">The kernel does not support this.</exception>
    public static void Encrypt(string directory, ReadOnlySpan<byte> identifier)
    {
        var policy = new Policy
        {
            Version = 2,
            Contents = 1, // AES-256-XTS
            Names = 4, // AES-256-CTS
            Flags = 3, // names are padded to 32 bytes
        };
        identifier.CopyTo(new Span<byte>(policy.Identifier, 16));
        CallIoctl(directory, SetPolicy, &policy);
    }

    private static void CallIoctl(string directory, nuint request, void* argument)
    {
        using var handle = open(directory, ReadOnly);
        if (handle.IsInvalid || ioctl(handle, request, argument) != 0)
        {
            throw new VolumeException($"The kernel can't encrypt files in {directory}: {Marshal.GetLastPInvokeErrorMessage()}. It needs CONFIG_FS_ENCRYPTION.");
        }
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial SafeFileHandle open(string path, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int ioctl(SafeFileHandle file, nuint request, void* argument);

    // struct fscrypt_add_key_arg with its key
    [StructLayout(LayoutKind.Sequential)]
    private struct AddKeyArgument
    {
        public uint Type;
        public uint Reserved;
        public fixed byte Identifier[32];
        public uint Size;
        public uint KeyId;
        public fixed uint MoreReserved[8];
        public fixed byte Key[KeySize];
    }

    // struct fscrypt_policy_v2
    [StructLayout(LayoutKind.Sequential)]
    private struct Policy
    {
        public byte Version;
        public byte Contents;
        public byte Names;
        public byte Flags;
        public fixed byte Reserved[4];
        public fixed byte Identifier[16];
    }
}
