package strongroom.jce.library;

import static java.nio.charset.StandardCharsets.UTF_8;
import static strongroom.jce.library.Pkcs11.*;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import strongroom.jce.encoding.Bytes;

/** The login of a connection. The PIN is kept, outside Java's heap, to log in again when the HSM ends the login. */
final class Login {
    private final long library;

    /** Guarded by this object's lock. The lock is held during a login, so that only one thread tries a PIN. */
    private ByteBuffer pin;
    /** The number of successful logins. Written under the lock. */
    private volatile long count;

    /** Guarded by the lock. Until a PIN is refused, an attempt may only repeat that of an earlier start of the program. */
    private boolean wasRefused;

    Login(long library) {
        this.library = library;
    }

    static Refusal missing() {
        return new Refusal(CKR_USER_NOT_LOGGED_IN, "No user is logged in. Set HSM_USER and HSM_PASSWORD, or call login() of the provider");
    }

    long count() {
        return count;
    }

    synchronized Void begin(char[] text, long session) {
        ByteBuffer given = encode(text);
        try {
            Bridge.logIn(library, session, given, !wasRefused);
        } catch (Refusal e) {
            wasRefused |= e.is(CKR_PIN_INCORRECT);
            clear(given);
            throw e;
        }
        replacePin(given);
        count++;
        return null;
    }

    /** Compares in constant time. */
    synchronized boolean has(char[] text) {
        ByteBuffer given = encode(text);
        boolean isComparable = pin != null && pin.capacity() == given.capacity();
        int difference = 0;
        for (int i = 0; isComparable && i < given.capacity(); i++) {
            difference |= pin.get(i) ^ given.get(i);
        }
        clear(given);
        return isComparable && difference == 0;
    }

    synchronized void forgetPin() {
        replacePin(null);
    }

    synchronized Void end(long session) {
        forgetPin();
        Bridge.logOut(library, session);
        return null;
    }

    /** Returns if the refused call should be repeated, and throws otherwise. {@code before} is the count before that call. */
    void renewAfter(Refusal refusal, long before, long session) {
        // Without a login, the HSM does not know private objects.
        if (!refusal.is(
                CKR_USER_NOT_LOGGED_IN, CKR_KEY_HANDLE_INVALID, CKR_OBJECT_HANDLE_INVALID, CKR_WRAPPING_KEY_HANDLE_INVALID, CKR_UNWRAPPING_KEY_HANDLE_INVALID)) {
            throw refusal;
        }
        synchronized (this) {
            if (count != before) {
                return;
            }
            if (Bridge.isLoggedIn(library, session)) {
                throw refusal;
            }
            if (pin == null) {
                throw missing();
            }
            renew(session);
        }
    }

    private void renew(long session) {
        try {
            Bridge.logIn(library, session, pin, true);
            count++;
        } catch (Refusal e) {
            if (e.is(CKR_PIN_INCORRECT)) {
                // Five wrong attempts would lock the user.
                wasRefused = true;
                forgetPin();
            }
            throw e.is(CKR_PIN_INCORRECT, CKR_PIN_LOCKED)
                    ? new Refusal(CKR_USER_NOT_LOGGED_IN, "The login has ended, and a new one failed: " + e.getMessage())
                    : e;
        }
    }

    private void replacePin(ByteBuffer next) {
        if (pin != null) {
            clear(pin);
        }
        pin = next;
    }

    private static ByteBuffer encode(char[] text) {
        ByteBuffer encoded = UTF_8.encode(CharBuffer.wrap(text));
        ByteBuffer direct = ByteBuffer.allocateDirect(encoded.remaining()).put(encoded);
        Bytes.erase(encoded.array());
        return direct;
    }

    private static void clear(ByteBuffer buffer) {
        for (int i = 0; i < buffer.capacity(); i++) {
            buffer.put(i, (byte) 0);
        }
    }
}
