package com.amazonaws.cloudhsm.jce.jni.exception;

import javax.security.auth.login.LoginException;

/** A user is already logged in with this provider. */
public final class AccountAlreadyLoggedInException extends LoginException {
    private static final long serialVersionUID = 1;

    public AccountAlreadyLoggedInException(String message) {
        super(message);
    }
}
