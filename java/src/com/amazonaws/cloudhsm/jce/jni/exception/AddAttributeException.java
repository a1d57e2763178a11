package com.amazonaws.cloudhsm.jce.jni.exception;

/** A value does not suit its attribute. */
public final class AddAttributeException extends CloudHsmException {
    private static final long serialVersionUID = 1;

    public AddAttributeException(String message, Throwable cause) {
        super(message, cause);
    }
}
