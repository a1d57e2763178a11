using System.Buffers.Binary;

namespace Strongroom.Crypto.Binding;

// Without this check of a FIPS module's files, the right to edit hsm.json would be enough to load any code into an HSM.
internal static partial class RootFiles
{
    /// <exception cref="CryptoException">The file is missing, or users other than root can change it.</exception>
    public static void RequireOnlyRootCanWrite(string path)
    {
        const int WorkingDirectory = -100;
        const int OwnerOffset = 20;
        const int ModeOffset = 28;
        const int TypeModeAndOwner = 0xB; // statx(2)
        Span<byte> status = stackalloc byte[256];
        if (statx(WorkingDirectory, path, 0, TypeModeAndOwner, status) != 0)
        {
            throw new CryptoException(
                $"the FIPS module's file {path} can't be read: {Marshal.GetLastPInvokeErrorMessage()}. Install it as docs/security/fips.md describes"
            );
        }

        var mode = (UnixFileMode)BinaryPrimitives.ReadUInt16LittleEndian(status[ModeOffset..]);
        var isOwnedByRoot = BinaryPrimitives.ReadUInt32LittleEndian(status[OwnerOffset..]) == 0;
        if (!isOwnedByRoot || (mode & (UnixFileMode.GroupWrite | UnixFileMode.OtherWrite)) != 0)
        {
            throw new CryptoException($"users other than root can change the FIPS module's file {path}. Run: chown root {path}; chmod go-w {path}");
        }
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int statx(int directory, string path, int flags, uint mask, Span<byte> status);
}
