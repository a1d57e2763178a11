using System.Text;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Sessions;

namespace Strongroom.Hsm.Operations;

/// <summary>Names the exported key and its recipient for the audit log. Both objects may be deleted long before an auditor reads the event.</summary>
internal static class WrapDetail
{
    // In characters of up to three bytes. The event has room for 160 bytes, of which the recipient takes 87.
    private const int MaxLabel = 21;
    private const int MaxAsciiLabel = 3 * MaxLabel;

    public static string Of(KeyRing ring, CallingInstance caller, ObjectHandle wrappingKey, ObjectHandle key)
    {
        string named = $"label \"{LabelOf(ring, caller, key)}\"";
        if (
            ring.See(wrappingKey, caller) is not { IsOk: true, Value.Object: { Class: ObjectClass.PublicKey } recipient }
            || ring.PublicHalf(recipient, caller, AttributeType.PublicKeyInfo) is not { IsOk: true } info
        )
        {
            return $"{named}, under the key \"{LabelOf(ring, caller, wrappingKey)}\"";
        }

        byte[] hash = new byte[DigestAlgorithm.Sha256.Size];
        Digest.Compute(DigestAlgorithm.Sha256, info.Value.Span, hash);
        return $"{named}, for the key SHA-256 {Convert.ToHexStringLower(hash)}";
    }

    private static string LabelOf(KeyRing ring, CallingInstance caller, ObjectHandle key)
    {
        string label = ring.See(key, caller) is { IsOk: true } seen ? Encoding.UTF8.GetString(seen.Value.Object.Attributes.Get(AttributeType.Label)) : "";
        return label[..Math.Min(label.Length, Ascii.IsValid(label) ? MaxAsciiLabel : MaxLabel)];
    }
}
