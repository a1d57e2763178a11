package com.amazonaws.cloudhsm.jce.jni.exception;

/** The provider can't read its configuration, load its native code or reach the cluster. */
public final class ProviderInitializationException extends CloudHsmException {
    private static final long serialVersionUID = 1;

    public ProviderInitializationException(String message, Throwable cause) {
        super(message, cause);
    }
}
