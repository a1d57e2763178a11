package com.amazonaws.cloudhsm.jce.jni.exception;

/** The attributes of a key are incomplete, contradict each other or are not allowed. */
public final class AttributeException extends CloudHsmException {
    private static final long serialVersionUID = 1;

    public AttributeException(String message, Throwable cause) {
        super(message, cause);
    }
}
