package com.amazonaws.cloudhsm.jce.jni.exception;

/** No HSM of the cluster can be reached. */
public final class ProviderException extends CloudHsmException {
    private static final long serialVersionUID = 1;

    public ProviderException(String message, Throwable cause) {
        super(message, cause);
    }
}
