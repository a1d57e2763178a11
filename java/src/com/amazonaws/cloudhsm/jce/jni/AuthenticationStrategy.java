package com.amazonaws.cloudhsm.jce.jni;

import java.nio.CharBuffer;
import java.util.Objects;

/** The credentials for a login. */
public final class AuthenticationStrategy {
    private final String user;
    private final char[] password;

    private AuthenticationStrategy(String user, char[] password) {
        this.user = Objects.requireNonNull(user);
        this.password = password.clone();
    }

    public static AuthenticationStrategy createUsernamePasswordStrategy(UserType type, String user, char[] password) {
        Objects.requireNonNull(type);
        return new AuthenticationStrategy(user, password);
    }

    /** Returns user:password in a new array. */
    public char[] toPin() {
        return CharBuffer.allocate(user.length() + 1 + password.length).put(user).put(':').put(password).array();
    }
}
