package com.amazonaws.cloudhsm.jce.jni.exception;

/** The key does not exist, or its attributes do not allow the operation. */
public final class KeyUsageException extends CloudHsmException {
    private static final long serialVersionUID = 1;

    public KeyUsageException(String message, Throwable cause) {
        super(message, cause);
    }
}
