using System.Security.Cryptography;
using System.Text;
using Strongroom.Crypto;

namespace Strongroom.Store.Sealing;

/// <summary>
/// The proof from a cluster's HSMs to its KMS that admins have approved a repair. It is an HMAC-SHA-256 over the approved statement, under a key derived from
/// the key of the KMS's records. Each statement names the state to repair, so an approval can't be used for a later state.
/// </summary>
public static class RepairApproval
{
    /// <param name="keys">the keys of the KMS's records</param>
    /// <param name="statement">what the admins have approved, in one line</param>
    public static byte[] Compute(ClusterKeys keys, string statement)
    {
        using var key = keys.Derive("repair approval", keys.CurrentEpoch);
        var approval = new byte[HmacSha256.Size];
        HmacSha256.Compute(key.Span, Encoding.UTF8.GetBytes(statement), approval);
        return approval;
    }

    /// <summary>Whether admins have approved this statement.</summary>
    public static bool IsValid(ClusterKeys keys, string statement, ReadOnlySpan<byte> approval) =>
        CryptographicOperations.FixedTimeEquals(Compute(keys, statement), approval);
}
