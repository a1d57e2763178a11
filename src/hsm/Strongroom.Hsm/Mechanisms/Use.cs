namespace Strongroom.Hsm.Mechanisms;

/// <summary>The kinds of operations with a key. The numbers are those of the protocol.</summary>
public enum Use
{
    None = 0,
    Encrypt = 1,
    Decrypt = 2,
    Sign = 3,
    Verify = 4,
    Digest = 5,
    SignRecover = 6,
    VerifyRecover = 7,
    Wrap = 8,
    Unwrap = 9,
    Derive = 10,
    Encapsulate = 11,
    Decapsulate = 12,
}
