package com.amazonaws.cloudhsm.jce.jni.exception;

/** An operation needs a user who is logged in. */
public final class AuthenticationException extends CloudHsmException {
    private static final long serialVersionUID = 1;

    private final AuthenticationExceptionCause reason;

    public AuthenticationException(AuthenticationExceptionCause reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    public AuthenticationExceptionCause getCloudHsmExceptionCause() {
        return reason;
    }
}
