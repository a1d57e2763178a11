namespace Strongroom.Hsm.Users;

/// <summary>The functions for which a user's registered public key is used.</summary>
[Flags]
public enum KeyServices
{
    None = 0,
    Approvals = 1,
    MultiFactor = 2,
}
