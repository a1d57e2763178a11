using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms;

/// <summary>CKF_… of CK_MECHANISM_INFO.</summary>
[Flags]
public enum MechanismFlags : ulong
{
    None = 0,

    /// <summary>The device performs the mechanism, not the client's library. Here the device is the HSM.</summary>
    Hardware = Ckf.Hw,
    MessageEncrypt = Ckf.MessageEncrypt,
    MessageDecrypt = Ckf.MessageDecrypt,
    MessageSign = Ckf.MessageSign,
    MessageVerify = Ckf.MessageVerify,

    /// <summary>Messages can be sent in parts.</summary>
    MultiMessage = Ckf.MultiMessage,
    Encrypt = Ckf.Encrypt,
    Decrypt = Ckf.Decrypt,
    Digest = Ckf.Digest,
    Sign = Ckf.Sign,
    SignRecover = Ckf.SignRecover,
    Verify = Ckf.Verify,
    VerifyRecover = Ckf.VerifyRecover,
    Generate = Ckf.Generate,
    GenerateKeyPair = Ckf.GenerateKeyPair,
    Wrap = Ckf.Wrap,
    Unwrap = Ckf.Unwrap,
    Derive = Ckf.Derive,
    EcPrimeField = Ckf.EcFP,
    EcNamedCurve = Ckf.EcOid,
    EcUncompressed = Ckf.EcUncompress,
    Encapsulate = Ckf.Encapsulate,
    Decapsulate = Ckf.Decapsulate,
}
