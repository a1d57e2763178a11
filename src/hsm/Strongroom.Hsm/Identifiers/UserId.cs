namespace Strongroom.Hsm.Identifiers;

/// <summary>
/// A random number that identifies a user. A new user may get the name of a deleted user but never the same number, so the new user
/// inherits no rights. 0 means no user.
/// </summary>
public readonly record struct UserId(ulong Value)
{
    public static UserId None => default;
}
