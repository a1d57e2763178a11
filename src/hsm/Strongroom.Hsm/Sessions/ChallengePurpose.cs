namespace Strongroom.Hsm.Sessions;

/// <summary>What a signature over a challenge proves.</summary>
internal enum ChallengePurpose
{
    None,

    /// <summary>The user has the private half of the key pair that is being registered for approvals.</summary>
    QuorumKey,

    /// <summary>The user has the private half of the key pair that is being registered for multi-factor logins.</summary>
    MfaKey,

    /// <summary>The user who logs in has the registered key.</summary>
    MfaLogin,
}
