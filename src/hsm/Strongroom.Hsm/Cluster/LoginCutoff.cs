using System.Buffers.Binary;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Cluster;

/// <summary>The first epoch whose logins are valid, as 8 bytes, big-endian. Admins set it to end logins that the owner of a leaked key may have forged.</summary>
internal static class LoginCutoff
{
    private const string Path = ModuleRecord.Prefix + "login-cutoff";

    public static ulong ReadEpoch(ClusterView state) =>
        state.ModuleRecords.TryGetValue(Path, out ModuleRecord? record) ? BinaryPrimitives.ReadUInt64BigEndian(record.Content.Span) : 0;

    public static Change Put(ulong epoch)
    {
        byte[] content = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(content, epoch);
        return Change.Put(Path, content);
    }
}
