namespace Strongroom.Client.Keys;

/// <summary>
/// The HSM does not permit the use of a key. For example, the key was deleted, its attributes forbid the use, or the user can't log in. The
/// call fails again until the cause is removed.
/// </summary>
public sealed class HsmKeyRefusedException(HsmRefusedException refusal) : CryptographicException(refusal?.Message, refusal)
{
    /// <summary>The return value of PKCS#11 (CKR_…).</summary>
    public ulong Rv => ((HsmRefusedException)InnerException!).Rv;
}
