namespace Strongroom.Devices.Pkcs11;

/// <summary>A token refused a call.</summary>
internal sealed class Pkcs11Exception(Ck.Result result, string message) : Exception(message)
{
    public Ck.Result Result { get; } = result;

    public bool IsPinRefused =>
        Result
            is Ck.Result.CKR_PIN_INCORRECT
                or Ck.Result.CKR_PIN_INVALID
                or Ck.Result.CKR_PIN_LEN_RANGE
                or Ck.Result.CKR_PIN_EXPIRED
                or Ck.Result.CKR_PIN_LOCKED;

    /// <summary>True if the token or the login is gone, so that calls for other objects would fail too.</summary>
    public bool IsTokenLost =>
        Result
            is Ck.Result.CKR_DEVICE_ERROR
                or Ck.Result.CKR_DEVICE_REMOVED
                or Ck.Result.CKR_TOKEN_NOT_PRESENT
                or Ck.Result.CKR_SESSION_HANDLE_INVALID
                or Ck.Result.CKR_USER_NOT_LOGGED_IN;
}
