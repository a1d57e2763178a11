namespace Strongroom.Crypto;

/// <summary>
/// libcrypto or the operating system failed in something that should always work. A wrong signature, tag or padding does not throw this: it
/// is reported by the return value.
/// </summary>
public class CryptoException(string message) : Exception(message);
