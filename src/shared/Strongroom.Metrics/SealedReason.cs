namespace Strongroom.Metrics;

/// <summary>The reason why an HSM is sealed. <see cref="HsmReport"/> contains the numbers, so they must not change.</summary>
public enum SealedReason
{
    None = 0,

    /// <summary>The HSM has not finished its first attempt to unseal itself.</summary>
    Starting = 1,
    Passphrase = 2,
    Shares = 3,
    RecoveryShares = 4,

    /// <summary>The HSM has its root key, and waits for its store or for room on a disk.</summary>
    Opening = 5,
}
