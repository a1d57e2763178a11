namespace Strongroom.Crypto;

/// <summary>libcrypto or the system failed. A wrong signature, tag or padding is a return value instead.</summary>
public class CryptoException(string message) : Exception(message);
