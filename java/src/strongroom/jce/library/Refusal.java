package strongroom.jce.library;

import static java.nio.charset.StandardCharsets.UTF_8;
import static strongroom.jce.library.Pkcs11.*;

import com.amazonaws.cloudhsm.jce.jni.exception.AccountAlreadyLoggedInException;
import com.amazonaws.cloudhsm.jce.jni.exception.AccountLockedException;
import com.amazonaws.cloudhsm.jce.jni.exception.AttributeException;
import com.amazonaws.cloudhsm.jce.jni.exception.AuthenticationException;
import com.amazonaws.cloudhsm.jce.jni.exception.AuthenticationExceptionCause;
import com.amazonaws.cloudhsm.jce.jni.exception.CloudHsmException;
import com.amazonaws.cloudhsm.jce.jni.exception.FailedLoginException;
import com.amazonaws.cloudhsm.jce.jni.exception.InternalException;
import com.amazonaws.cloudhsm.jce.jni.exception.KeyUsageException;
import com.amazonaws.cloudhsm.jce.jni.exception.ProviderException;
import java.util.Arrays;
import javax.security.auth.login.LoginException;

/** A return value of PKCS#11 other than CKR_OK. Applications see it as the cause of one of CloudHSM's exceptions. */
public final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final long code;

    /** The bridge calls this constructor. */
    Refusal(long code, byte[] cause) {
        this(code, new String(cause, UTF_8));
    }

    Refusal(long code, String cause) {
        super(cause + " (PKCS#11 error 0x" + Long.toHexString(code) + ")");
        this.code = code;
    }

    /** Whether one of these return values caused the exception. */
    public static boolean caused(CloudHsmException exception, long... codes) {
        return exception.getCause() instanceof Refusal && ((Refusal) exception.getCause()).is(codes);
    }

    boolean is(long... codes) {
        return Arrays.stream(codes).anyMatch(one -> one == code);
    }

    CloudHsmException forApplication() {
        if (is(CKR_USER_NOT_LOGGED_IN)) {
            return new AuthenticationException(AuthenticationExceptionCause.UNAUTHENTICATED, getMessage(), this);
        }
        if (is(CKR_DEVICE_ERROR, CKR_DEVICE_REMOVED, CKR_TOKEN_NOT_PRESENT, CKR_TOKEN_NOT_RECOGNIZED)) {
            return new ProviderException("The underlying Provider connection was lost: " + getMessage(), this);
        }
        if (is(CKR_TEMPLATE_INCOMPLETE, CKR_TEMPLATE_INCONSISTENT, CKR_ATTRIBUTE_READ_ONLY, CKR_ATTRIBUTE_TYPE_INVALID, CKR_ATTRIBUTE_VALUE_INVALID)) {
            return new AttributeException(getMessage(), this);
        }
        if (is(CKR_KEY_HANDLE_INVALID, CKR_WRAPPING_KEY_HANDLE_INVALID, CKR_UNWRAPPING_KEY_HANDLE_INVALID)) {
            // AWS tells programs to recognize a deleted key by these words.
            return new KeyUsageException("Key not found: " + getMessage(), this);
        }
        if (is(CKR_KEY_FUNCTION_NOT_PERMITTED)) {
            return new KeyUsageException(getMessage(), this);
        }
        return new InternalException(getMessage(), this);
    }

    LoginException forLogin() {
        LoginException exception;
        if (is(CKR_PIN_INCORRECT, CKR_PIN_LEN_RANGE)) {
            exception = new FailedLoginException("Incorrect credentials are passed for this operation: " + getMessage());
        } else if (is(CKR_PIN_LOCKED)) {
            exception = new AccountLockedException(getMessage());
        } else if (is(CKR_USER_ALREADY_LOGGED_IN, CKR_USER_ANOTHER_ALREADY_LOGGED_IN)) {
            exception = new AccountAlreadyLoggedInException(getMessage());
        } else {
            exception = new LoginException(getMessage());
        }
        exception.initCause(this);
        return exception;
    }
}
