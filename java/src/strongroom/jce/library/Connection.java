package strongroom.jce.library;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.amazonaws.cloudhsm.jce.jni.exception.ProviderInitializationException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.security.auth.login.LoginException;

/**
 * One cluster, one login and a pool of sessions. A session is borrowed for one call, so an abandoned Cipher or Signature
 * occupies nothing in the HSM. Sessions stay open, because session keys end with the session that created them.
 */
public final class Connection {
    /** Work in a borrowed session. It runs a second time if the login had to be renewed. */
    public interface Work<T> {
        T run(long library, long session);
    }

    public static final String EXTRACTION_OPTION = "enable_clear_key_extraction_in_software";

    /** Further threads wait for a session. */
    private static final int MAX_SESSIONS = 256;

    public final Forgotten forgotten = new Forgotten();
    private final long library;
    private final String configuration;
    private final boolean allowsExtraction;
    private final Login login;
    private final Runnable closing;
    private final Semaphore free = new Semaphore(MAX_SESSIONS);
    private final Deque<Long> idle = new ConcurrentLinkedDeque<>();
    private volatile boolean isClosed;

    private Connection(long library, String configuration) {
        this.library = library;
        allowsExtraction = Bridge.isEnabled(configuration.getBytes(UTF_8), EXTRACTION_OPTION.getBytes(UTF_8));
        login = new Login(library);
        this.configuration = configuration;
        closing = closing(library, login, configuration, forgotten);
        forgotten.then(this, closing);
    }

    /** Connects to the first cluster of a configuration file. */
    public static Connection open(Path file) throws IOException {
        String configuration = read(file);
        Connection connection = null;
        try {
            connection = new Connection(NativeFiles.take(configuration), configuration);
            Bridge.start(connection.library, file.toString().getBytes(UTF_8));
            connection.idle.push(Bridge.openSession(connection.library));
            return connection;
        } catch (Refusal e) {
            if (connection != null) {
                connection.close();
            }
            throw new ProviderInitializationException("Cannot connect to the cluster: " + e.getMessage(), e);
        }
    }

    /** Like {@link #open(Path)}, with the text of a configuration file. */
    public static Connection open(String configuration) throws IOException {
        Path file = NativeFiles.temporary("cloudhsm-jce.cfg");
        try {
            return open(Files.write(file, configuration.getBytes(UTF_8)));
        } finally {
            Files.delete(file);
        }
    }

    /** The library reads the file too, and refuses other encodings. */
    private static String read(Path file) throws IOException {
        byte[] saved = Files.readAllBytes(file);
        boolean hasUtf16Mark = saved.length > 0 && (saved[0] == (byte) 0xFE || saved[0] == (byte) 0xFF);
        return new String(saved, hasUtf16Mark ? UTF_16 : UTF_8).replaceFirst("^\uFEFF", "");
    }

    /** Whether the configuration lets the application read extractable keys. */
    public boolean allowsExtraction() {
        return allowsExtraction;
    }

    public <T> T call(Work<T> work) {
        try {
            return inSession((unused, session) -> {
                long logins = login.count();
                try {
                    return work.run(library, session);
                } catch (Refusal e) {
                    login.renewAfter(e, logins, session);
                    return work.run(library, session);
                }
            });
        } catch (Refusal e) {
            throw e.forApplication();
        }
    }

    /**
     * Returns the attributes of all objects that match, by their handles. They are read in the session that searched, because the library
     * fetches them for that session in a few requests. The types must include CKA_PRIVATE.
     */
    public Map<Long, Template> find(Template template, long... types) {
        return call((unused, session) -> {
            Map<Long, Template> found = new LinkedHashMap<>();
            boolean isComplete = true;
            for (long handle : Bridge.find(library, session, template.types(), template.values())) {
                try {
                    found.put(handle, Template.read(library, session, handle, types));
                } catch (Refusal e) {
                    if (!e.is(Pkcs11.CKR_OBJECT_HANDLE_INVALID)) {
                        throw e;
                    }
                    isComplete = false;
                }
            }
            // Without a login, a search succeeds and leaves out all private objects.
            boolean provesLogin = isComplete && found.values().stream().anyMatch(attributes -> attributes.flag(Pkcs11.CKA_PRIVATE));
            if (!provesLogin && !Bridge.isLoggedIn(library, session)) {
                throw Login.missing();
            }
            return found;
        });
    }

    /** The PIN is user:password. */
    public void logIn(char[] pin) throws LoginException {
        try {
            inSession((unused, session) -> login.begin(pin, session));
        } catch (Refusal e) {
            throw e.forLogin();
        }
    }

    /** Like {@link #logIn}, for a PIN that every start of the program would try again. */
    public void logInImplicitly(char[] pin) throws LoginException {
        try {
            RefusedPin.guard(configuration, pin, () -> inSession((unused, session) -> login.begin(pin, session)));
        } catch (Refusal e) {
            throw e.forLogin();
        }
    }

    public boolean isLoggedInWith(char[] pin) {
        return login.has(pin);
    }

    public void logOut() throws LoginException {
        try {
            inSession((unused, session) -> login.end(session));
        } catch (Refusal e) {
            throw e.forLogin();
        }
    }

    /** Waits for running calls, and refuses later ones. An unreachable connection is closed automatically. */
    public void close() {
        isClosed = true;
        free.acquireUninterruptibly(MAX_SESSIONS);
        try {
            closing.run();
        } finally {
            free.release(MAX_SESSIONS);
        }
    }

    private static Runnable closing(long library, Login login, String configuration, Forgotten forgotten) {
        AtomicBoolean isClosed = new AtomicBoolean();
        return () -> {
            if (!isClosed.getAndSet(true)) {
                login.forgetPin();
                Bridge.stop(library);
                NativeFiles.giveBack(configuration, library);
                forgotten.stop();
            }
        };
    }

    private void requireOpen() {
        if (isClosed) {
            throw new Refusal(Pkcs11.CKR_DEVICE_REMOVED, "disconnect() was called. Create a new provider");
        }
    }

    private <T> T inSession(Work<T> work) {
        requireOpen();
        free.acquireUninterruptibly();
        Long session = idle.poll();
        try {
            requireOpen();
            if (session == null) {
                session = Bridge.openSession(library);
            }
            return work.run(library, session);
        } finally {
            if (session != null) {
                idle.push(session);
            }
            free.release();
        }
    }
}
