package com.amazonaws.cloudhsm.jce.jni.exception;

/** The HSM has refused an operation. The message has the reason. */
public final class InternalException extends CloudHsmException {
    private static final long serialVersionUID = 1;

    public InternalException(String message, Throwable cause) {
        super(message, cause);
    }
}
