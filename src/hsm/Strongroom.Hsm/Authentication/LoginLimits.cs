namespace Strongroom.Hsm.Authentication;

/// <summary>
/// All limits for logins, with their reasons. They protect passwords from being guessed, and prevent an attacker from locking out other users.
/// </summary>
internal static class LoginLimits
{
    /// <summary>
    /// After this many wrong passwords in a row, counted over all HSMs, a user is locked until an admin sets a new password. CloudHSM uses
    /// the same number.
    /// </summary>
    public const int WrongPasswords = 5;

    /// <summary>
    /// The last admin is never locked, because nobody could unlock this user. Instead the last admin must wait: this long after the fifth
    /// wrong password, and twice as long after each further one.
    /// </summary>
    public static readonly TimeSpan FirstWaitOfLastAdmin = TimeSpan.FromSeconds(30);

    /// <summary>The maximum of this waiting time.</summary>
    public static readonly TimeSpan MaxWaitOfLastAdmin = TimeSpan.FromMinutes(15);

    /// <summary>The time of a user's last login is written at most this often, so that a correct password rarely needs a commit.</summary>
    public static readonly TimeSpan LastLoginWithin = TimeSpan.FromMinutes(1);

    // ---- wrong passwords from one address, for any user ----

    /// <summary>The first wrong password is answered at once, the second one after this delay. The delay doubles with each further one.</summary>
    public static readonly TimeSpan FirstDelayOfAddress = TimeSpan.FromMilliseconds(500);

    /// <summary>The maximum of this delay.</summary>
    public static readonly TimeSpan MaxDelayOfAddress = TimeSpan.FromSeconds(30);

    /// <summary>If an address has sent no wrong password for this long, its count starts again.</summary>
    public static readonly TimeSpan AddressForgottenAfter = TimeSpan.FromMinutes(15);

    /// <summary>Maximum number of addresses that are remembered. If there are more, the one with the oldest wrong password is forgotten.</summary>
    public const int MaxAddresses = 4096;

    /// <summary>
    /// Maximum number of user names that are counted separately for one address. Clients can invent any number of names, so all further names are
    /// counted together.
    /// </summary>
    public const int MaxNamesPerAddress = 256;
}
