using System.Text;
using Strongroom.Hsm.Membership;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Authorization;

/// <summary>
/// Names a user or key for the admins who approve an operation with it. The fingerprint covers the record, so an approval is not valid for a record that was
/// changed or replaced afterwards.
/// </summary>
internal sealed class RecordNames(UserTable users, LastingKeys keys)
{
    private const int MaxLabelLength = 64;
    private const int FingerprintLength = 16;

    public string Describe(UserRecord user) => $"the {RoleNames.Of(user.Role)} {user.Name} (fingerprint {Fingerprint(user.WriteWithoutLogins(), [])})";

    /// <param name="components">The encoded secret of the key. Empty if the object has none.</param>
    public string Describe(HsmObject item, ReadOnlySpan<byte> components)
    {
        // The owner chooses the label. A line feed in it would add an operation to the request.
        string chosenLabel = Encoding.UTF8.GetString(item.Attributes.Get(AttributeType.Label));
        string label = string.Concat(chosenLabel.Take(MaxLabelLength).Select(letter => IsPlain(letter) ? letter : '?'));
        string kind = item.Has(ObjectFlags.Trusted) ? "trusted key" : "key";
        string fingerprint = Fingerprint(ObjectRecord.Write(item with { Sealed = null }), components);
        return $"the {kind} 0x{item.Handle.Value:x16} \"{label}\" of {users.Find(item.Owner)?.Name ?? "a deleted user"} (fingerprint {fingerprint})";
    }

    private static bool IsPlain(char letter) => letter is >= ' ' and <= '~' and not '"';

    // Uses an HMAC, because anybody can list requests and could test guesses of a short secret against a plain hash.
    private string Fingerprint(ReadOnlySpan<byte> record, ReadOnlySpan<byte> secret)
    {
        using SecretBuffer shared = keys.Open(LastingKeys.Replica);
        using SecretBuffer key = SecretBuffer.Allocate(HmacSha256.Size);
        HmacSha256.Compute(shared.Span, "replica fingerprint"u8, key.Span);
        Span<byte> code = stackalloc byte[HmacSha256.Size];
        HmacSha256.Compute(key.Span, record, code, secret);
        return Convert.ToHexStringLower(code[..FingerprintLength]);
    }
}
