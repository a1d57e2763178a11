package com.amazonaws.cloudhsm.jce.provider;

import com.amazonaws.cloudhsm.jce.provider.authentication.AuthenticationStrategyCallback;
import java.io.IOException;
import java.io.InputStream;
import java.nio.CharBuffer;
import java.util.Properties;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.LoginException;

/** Gets a PIN, user:password. The caller overwrites it after use. */
final class Credentials {
    private Credentials() {}

    /** Returns the PIN from system properties, the environment or HsmCredentials.properties, or null. */
    static char[] implicit() throws IOException {
        String user = System.getProperty("HSM_USER", System.getenv("HSM_USER"));
        String password = System.getProperty("HSM_PASSWORD", System.getenv("HSM_PASSWORD"));
        // The file is never mixed with the other sources: another user's password would lock the user.
        if (user == null && password == null) {
            Properties file = readFile();
            user = file.getProperty("HSM_USER");
            password = file.getProperty("HSM_PASSWORD");
        }
        if (user == null || user.isEmpty() || password == null) {
            return null;
        }
        return CharBuffer.allocate(user.length() + 1 + password.length()).put(user).put(':').put(password).array();
    }

    private static Properties readFile() throws IOException {
        Properties properties = new Properties();
        try (InputStream file = Credentials.class.getResourceAsStream("/HsmCredentials.properties")) {
            if (file != null) {
                properties.load(file);
            }
        }
        return properties;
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
