namespace Strongroom.Crypto;

/// <summary>The steps of HKDF (RFC 5869 2), with the numbers that libcrypto uses.</summary>
public enum HkdfSteps
{
    ExtractAndExpand = 0,
    Extract = 1,
    Expand = 2,
}
