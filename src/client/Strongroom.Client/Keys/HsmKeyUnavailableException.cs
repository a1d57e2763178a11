namespace Strongroom.Client.Keys;

/// <summary>
/// A key can't be used now, because no HSM serves. The same call can succeed later. This says nothing about the data, so don't treat a
/// ciphertext or a token as invalid.
/// </summary>
public sealed class HsmKeyUnavailableException(string message, Exception? innerException = null) : CryptographicException(message, innerException);
