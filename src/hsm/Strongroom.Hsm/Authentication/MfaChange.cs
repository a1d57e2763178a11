namespace Strongroom.Hsm.Authentication;

/// <summary>A change of a user's second factor.</summary>
/// <param name="Key">SubjectPublicKeyInfo of the key for the second factor; null turns it off.</param>
/// <param name="Challenge">Together with a key: the challenge for this change.</param>
/// <param name="Signature">Together with a key: its signature over the challenge.</param>
/// <param name="ChangeQuorum">Whether the key is also used for approvals.</param>
/// <param name="Password">A new password, if it is to change too; else null.</param>
public sealed record MfaChange(
    ReadOnlyMemory<byte>? Key,
    ReadOnlyMemory<byte> Challenge,
    ReadOnlyMemory<byte> Signature,
    bool ChangeQuorum,
    ReadOnlyMemory<byte>? Password
);
