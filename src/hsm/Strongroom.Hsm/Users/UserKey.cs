namespace Strongroom.Hsm.Users;

/// <summary>A secret or private key that a crypto-user may use.</summary>
/// <param name="OtherUsers">How many other crypto-users may use it.</param>
public sealed record UserKey(ObjectHandle Handle, ReadOnlyMemory<byte> Label, string Owner, int OtherUsers);
