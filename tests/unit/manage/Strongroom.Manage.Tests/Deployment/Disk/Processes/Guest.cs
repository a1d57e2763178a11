using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Strongroom.Deployment.Processes;
using Strongroom.Files;

namespace Strongroom.Manage.Tests.Deployment.Disk.Processes;

/// <summary>Another user, who appears only in ACLs.</summary>
internal static partial class Guest
{
    public static uint Id => UnixUser.Own == 65534 ? 65533u : 65534u;

    public static void SkipWithoutAcls() => Assert.SkipUnless(SharedFolder.CanShare(Path.GetTempPath()), "The temporary folder has no POSIX ACLs.");

    /// <summary>Returns the rights in the guest's entry, such as "rx". Empty without an entry.</summary>
    public static string RightsOn(string path)
    {
        var acl = new byte[256];
        var length = (int)getxattr(path, "system.posix_acl_access", acl, (nuint)acl.Length);
        var entry = acl.Take(length).Skip(4).Chunk(8).FirstOrDefault(one => one[0] == 2 && BinaryPrimitives.ReadUInt32LittleEndian(one.AsSpan(4)) == Id);
        return entry is null ? "" : string.Concat("rwx".Where((_, at) => (entry[2] & (4 >> at)) != 0));
    }

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint getxattr(string path, string name, Span<byte> value, nuint size);
}
