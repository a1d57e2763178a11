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

    public static string Describe(KeyRing ring, CallingInstance caller, ObjectHandle wrappingKey, ObjectHandle key)
    {
        string exported = $"label \"{LabelOf(ring, caller, key)}\"";
        HsmObject? recipient = ring.FindVisible(wrappingKey, caller) is { IsOk: true } visible ? visible.Value.Object : null;
        return recipient is { Class: ObjectClass.PublicKey } && ring.ReadPublicAttribute(recipient, caller, AttributeType.PublicKeyInfo) is { IsOk: true } info
            ? $"{exported}, for the key SHA-256 {Users.SignerKey.Fingerprint(info.Value.Span)}"
            : $"{exported}, under the key \"{LabelOf(ring, caller, wrappingKey)}\"";
    }

    // Returns the key's label, truncated to fit the event, or "" if the caller can't see the key.
    private static string LabelOf(KeyRing ring, CallingInstance caller, ObjectHandle key)
    {
        string label = ring.FindVisible(key, caller) is { IsOk: true } visible
            ? Encoding.UTF8.GetString(visible.Value.Object.Attributes.Get(AttributeType.Label))
            : "";
        int maxLength = Ascii.IsValid(label) ? MaxAsciiLabel : MaxLabel;
        return label[..Math.Min(label.Length, maxLength)];
    }
}
