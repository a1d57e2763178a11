package com.amazonaws.cloudhsm.jce.provider;

import com.amazonaws.cloudhsm.jce.provider.authentication.AuthenticationStrategyCallback;
import java.io.IOException;
import java.nio.CharBuffer;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.LoginException;

/** Gets a PIN, user:password. The caller overwrites it after use. */
final class Credentials {
    private Credentials() {}

    /** Returns the PIN from system properties or the environment, or null. */
    static char[] implicit() {
        String user = System.getProperty("HSM_USER");
        String password = System.getProperty("HSM_PASSWORD");
        if (user == null || password == null) {
            user = user != null ? user : System.getenv("HSM_USER");
            password = password != null ? password : System.getenv("HSM_PASSWORD");
        }
        if (user == null || user.isEmpty() || password == null) {
            return null;
        }
        return CharBuffer.allocate(user.length() + 1 + password.length()).put(user).put(':').put(password).array();
    }

    /** Asks one question at a time, because a handler refuses all callbacks of a call if it does not know one of them. */
    static char[] from(CallbackHandler handler) throws LoginException {
        PasswordCallback password = new PasswordCallback("user:password of the HSM: ", false);
        ask(handler, password);
        char[] pin = password.getPassword();
        password.clearPassword();
        if (pin != null) {
            return pin;
        }
        AuthenticationStrategyCallback strategy = new AuthenticationStrategyCallback();
        ask(handler, strategy);
        if (strategy.getAuthenticationStrategy() == null) {
            throw new LoginException("The handler gave no credentials. Answer a PasswordCallback with user:password, or an AuthenticationStrategyCallback");
        }
        return strategy.getAuthenticationStrategy().toPin();
    }

    private static void ask(CallbackHandler handler, Callback callback) throws LoginException {
        try {
            handler.handle(new Callback[] {callback});
        } catch (UnsupportedCallbackException unanswered) {
            // The caller sees that the callback is empty.
        } catch (IOException e) {
            LoginException failed = new LoginException("The handler can't get the credentials: " + e.getMessage());
            failed.initCause(e);
            throw failed;
        }
    }
}
