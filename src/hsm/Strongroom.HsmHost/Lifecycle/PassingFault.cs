using Strongroom.Files;
using Strongroom.Hsm.Audit;
using Strongroom.Store;

namespace Strongroom.HsmHost.Lifecycle;

/// <summary>A store that does not answer, or a full disk. The HSM then refuses requests, but never stops.</summary>
internal static class PassingFault
{
    /// <summary>Whether the cause is a store that does not answer, or a full disk.</summary>
    public static bool IsTemporary(Exception failed) => failed is StoreException { Fatal: false } || IsDiskFull(failed);

    /// <summary>Returns a text with the problem and what an administrator can do about it.</summary>
    public static string Describe(Exception failed) => IsDiskFull(failed) ? $"{failed.Message.TrimEnd('.')}. Make room" : failed.Message.TrimEnd('.');

    private static bool IsDiskFull(Exception? failed) =>
        failed switch
        {
            null => false,
            StoreFullException or AuditFailedException { LacksRoom: true } => true,
            IOException write when DiskRoom.IsMissing(write) => true,
            _ => IsDiskFull(failed.InnerException),
        };
}
