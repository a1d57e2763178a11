using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Sessions;

/// <summary>The flags of CK_TOKEN_INFO (CKF_…) that this HSM sets. Without TokenInitialized and LoginRequired, libp11 loads no keys.</summary>
[Flags]
internal enum TokenFlags : ulong
{
    Rng = Ckf.Rng,
    LoginRequired = Ckf.LoginRequired,
    UserPinInitialized = Ckf.UserPinInitialized,
    DualCryptoOperations = Ckf.DualCryptoOperations,
    TokenInitialized = Ckf.TokenInitialized,
}
