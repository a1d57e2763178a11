package com.amazonaws.cloudhsm.jce.provider;

import com.amazonaws.cloudhsm.jce.jni.exception.ProviderException;
import com.amazonaws.cloudhsm.jce.jni.exception.ProviderInitializationException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.security.AuthProvider;
import java.security.Provider;
import java.security.Security;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import javax.security.auth.Subject;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.login.LoginException;
import strongroom.jce.keys.Keys;
import strongroom.jce.library.Connection;
import strongroom.jce.services.Services;

/** The JCE provider for one cluster and one user. See docs/use/java.md. */
public final class CloudHsmProvider extends AuthProvider {
    public static final String PROVIDER_NAME = "CloudHSM";
    public static final String CLOUDHSM_KEYSTORE_TYPE = "CloudHSM";

    private static final long serialVersionUID = 1;
    private static final String DEFAULT_CONFIGURATION = "/opt/cloudhsm/etc/cloudhsm-jce.cfg";

    /**
     * Connections with an implicit login, by their configuration. Programs create such providers in many places, and expect
     * that each can use the keys of the others. Guarded by its own lock.
     */
    private static final Map<Object, Keys> SHARED = new HashMap<>();

    /** How many providers use each connection with an implicit login. Guarded by the lock of SHARED. */
    private static final Map<Keys, Integer> USERS = new HashMap<>();

    private final transient Keys keys;
    private transient volatile boolean isDisconnected;
    private final boolean hasImplicitLogin;
    private transient volatile CallbackHandler defaultHandler;

    private interface Opening {
        Connection open() throws IOException;
    }

    /** Uses the file that configure-jce has written. Logs in if HSM_USER and HSM_PASSWORD are set, or are in HsmCredentials.properties. */
    public CloudHsmProvider() throws IOException, ProviderInitializationException, LoginException {
        this(configurationFile());
    }

    /** Logs in if HSM_USER and HSM_PASSWORD are set, or are in HsmCredentials.properties. */
    public CloudHsmProvider(CloudHsmProviderConfig config) throws IOException, ProviderInitializationException, LoginException {
        this(config.providerName, config.text, () -> Connection.open(config.text));
    }

    private CloudHsmProvider(Path file) throws IOException, LoginException {
        this(PROVIDER_NAME, file, () -> Connection.open(file));
    }

    private CloudHsmProvider(String name, Object configuration, Opening opening) throws IOException, LoginException {
        super(name, 5.0, "Strongroom's provider for programs that were written for AWS CloudHSM");
        char[] pin = Credentials.implicit();
        hasImplicitLogin = pin != null;
        keys = hasImplicitLogin ? shared(configuration, opening, pin) : new Keys(opening.open());
        new Services(this, keys, this::requireConnected).all().forEach(this::putService);
    }

    /** The subject is not used. */
    @Override
    public void login(Subject subject, CallbackHandler handler) throws LoginException {
        requireExplicit("login");
        CallbackHandler asked = handler != null ? handler : defaultHandler;
        if (asked == null) {
            throw new LoginException("Cannot ask for credentials without a CallbackHandler");
        }
        char[] pin = Credentials.from(asked);
        try {
            keys.connection.logIn(pin);
        } finally {
            Arrays.fill(pin, '\0');
        }
    }

    /** Ends the login, and with it the session keys. */
    @Override
    public void logout() throws LoginException {
        requireExplicit("logout");
        keys.logOut();
    }

    @Override
    public void setCallbackHandler(CallbackHandler handler) {
        defaultHandler = handler;
    }

    /**
     * Ends the login, the session keys and the threads, and removes the provider from Java's list. If providers share an implicit login,
     * this happens when the last of them disconnects.
     * CloudHSM does not have this method. It is not named close(), because Spring would call that while other code still uses the provider.
     */
    public void disconnect() {
        synchronized (SHARED) {
            if (isDisconnected) {
                return;
            }
            isDisconnected = true;
            if (USERS.computeIfPresent(keys, (unused, count) -> count > 1 ? count - 1 : null) != null) {
                return;
            }
            SHARED.values().remove(keys);
            Provider installed = Security.getProvider(getName());
            if (installed instanceof CloudHsmProvider && ((CloudHsmProvider) installed).keys == keys) {
                Security.removeProvider(getName());
            }
        }
        keys.connection.close();
    }

    /** Java installs only one provider of a name, so that one serves the other users of its login too. */
    private void requireConnected() {
        if (isDisconnected && Security.getProvider(getName()) != this) {
            throw new ProviderException("disconnect() was called. Create a new provider", null);
        }
    }

    Keys hsmKeys() {
        return keys;
    }

    private void requireExplicit(String action) {
        if (hasImplicitLogin) {
            throw new IllegalStateException("Explicit " + action + " unavailable using system credentials. Unset HSM_USER and HSM_PASSWORD");
        }
    }

    private static Keys shared(Object configuration, Opening opening, char[] pin) throws IOException, LoginException {
        try {
            synchronized (SHARED) {
                Keys keys = SHARED.get(configuration);
                if (keys == null || !keys.connection.isLoggedInWith(pin)) {
                    keys = new Keys(opening.open());
                    try {
                        keys.connection.logInImplicitly(pin);
                    } catch (LoginException e) {
                        keys.connection.close();
                        throw e;
                    }
                    SHARED.put(configuration, keys);
                }
                USERS.merge(keys, 1, Integer::sum);
                return keys;
            }
        } finally {
            Arrays.fill(pin, '\0');
        }
    }

    private static Path configurationFile() {
        String named = System.getProperty("strongroom.jce.config", System.getenv("STRONGROOM_PKCS11_CONFIG"));
        Path file = Paths.get(named == null || named.isEmpty() ? DEFAULT_CONFIGURATION : named);
        if (Files.notExists(file)) {
            throw new ProviderInitializationException(file + " does not exist. Run: configure-jce -a ADDRESS --hsm-ca-cert FILE", null);
        }
        return file;
    }
}
