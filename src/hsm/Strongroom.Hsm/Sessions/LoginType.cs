namespace Strongroom.Hsm.Sessions;

/// <summary>The type of a login, with the numbers of CK_USER_TYPE.</summary>
public enum LoginType
{
    SecurityOfficer = 0,
    User = 1,
    ContextSpecific = 2,

    /// <summary>Like <see cref="User"/>, but a wrong password counts once, however many programs send it.</summary>
    UnattendedUser = 3,
}
