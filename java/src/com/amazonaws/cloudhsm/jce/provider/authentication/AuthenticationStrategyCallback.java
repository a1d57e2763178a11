package com.amazonaws.cloudhsm.jce.provider.authentication;

import com.amazonaws.cloudhsm.jce.jni.AuthenticationStrategy;
import javax.security.auth.callback.Callback;

/** Asks a CallbackHandler for credentials, if it has not answered a PasswordCallback. */
public final class AuthenticationStrategyCallback implements Callback {
    private AuthenticationStrategy strategy;

    public AuthenticationStrategy getAuthenticationStrategy() {
        return strategy;
    }

    public void setAuthenticationStrategy(AuthenticationStrategy strategy) {
        this.strategy = strategy;
    }
}
