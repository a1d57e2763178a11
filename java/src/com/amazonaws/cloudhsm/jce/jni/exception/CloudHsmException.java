package com.amazonaws.cloudhsm.jce.jni.exception;

/** The base of this provider's unchecked exceptions. */
public abstract class CloudHsmException extends RuntimeException {
    private static final long serialVersionUID = 1;

    CloudHsmException(String message, Throwable cause) {
        super(message, cause);
    }
}
