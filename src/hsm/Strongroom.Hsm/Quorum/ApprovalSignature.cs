namespace Strongroom.Hsm.Quorum;

/// <summary>One user's approval of a quorum token.</summary>
/// <param name="User">Name of the user who signed.</param>
/// <param name="Signature">Signature over the token, by the key that the user registered.</param>
public readonly record struct ApprovalSignature(string User, Role Role, ReadOnlyMemory<byte> Signature);
