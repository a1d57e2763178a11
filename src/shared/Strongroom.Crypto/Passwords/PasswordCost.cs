namespace Strongroom.Crypto;

/// <summary>How expensive each guess of a password is.</summary>
public enum PasswordCost
{
    /// <summary>
    /// Passwords of users: scrypt with 32 MiB. Attackers can only try them online, where users get locked, and the hashes are stored
    /// encrypted.
    /// </summary>
    Login,

    /// <summary>
    /// Passwords of users of a development HSM, whose root of trust is a file: scrypt with 4 MiB, so that logins are fast. An attacker who
    /// could read the hashes could read the keys too.
    /// </summary>
    DevelopmentLogin,

    /// <summary>Unsealing passphrases: scrypt with 128 MiB. A thief of the state directory can guess offline.</summary>
    RootOfTrust,
}
