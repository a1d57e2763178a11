namespace Strongroom.HsmHost.RootsOfTrust.Tpm;

/// <summary>The TPM can't be used, or refuses. The message says why.</summary>
/// <param name="isTemporary">Whether the same call can succeed later, because the TPM was busy or did not answer.</param>
public sealed class TpmException(string message, bool isTemporary = false) : Exception(message)
{
    public bool IsTemporary => isTemporary;
}
