package strongroom.jce.library;

import java.nio.ByteBuffer;

/**
 * The functions of java/bridge. {@code library} is the result of {@link #load}. A template is two arrays of equal
 * length. All functions throw {@link Refusal}. Call them through {@link Connection#call}.
 */
public final class Bridge {
    private Bridge() {}

    static native long load(byte[] path);

    static native void start(long library, byte[] configurationPath);

    static native void stop(long library);

    /** Whether the option of the first cluster in the text of a configuration file is true. */
    static native boolean isEnabled(byte[] configuration, byte[] option);

    static native long openSession(long library);

    /** The PIN fills a direct buffer. */
    static native void logIn(long library, long session, ByteBuffer pin, boolean isUnattended);

    static native void logOut(long library, long session);

    static native boolean isLoggedIn(long library, long session);

    public static native byte[] encrypt(long library, long session, Mechanism mechanism, long key, byte[] input);

    public static native byte[] decrypt(long library, long session, Mechanism mechanism, long key, byte[] input);

    public static native byte[] sign(long library, long session, Mechanism mechanism, long key, byte[] input);

    public static native boolean verify(long library, long session, Mechanism mechanism, long key, byte[] input, byte[] signature);

    public static native byte[] random(long library, long session, int size);

    public static native long generate(long library, long session, Mechanism mechanism, long[] types, byte[][] values);

    /** Returns the public key, then the private key. */
    public static native long[] generatePair(
            long library, long session, Mechanism mechanism, long[] publicTypes, byte[][] publicValues, long[] privateTypes, byte[][] privateValues);

    public static native long create(long library, long session, long[] types, byte[][] values);

    public static native long copy(long library, long session, long key, long[] types, byte[][] values);

    public static native long derive(long library, long session, Mechanism mechanism, long base, long[] types, byte[][] values);

    public static native byte[] wrap(long library, long session, Mechanism mechanism, long wrapping, long key);

    public static native long unwrap(long library, long session, Mechanism mechanism, long unwrapping, byte[] wrapped, long[] types, byte[][] values);

    public static native void change(long library, long session, long key, long[] types, byte[][] values);

    public static native void destroy(long library, long session, long key);

    static native long[] find(long library, long session, long[] types, byte[][] values);

    /** Fills {@code values}. Attributes that the object does not have stay null. */
    public static native void read(long library, long session, long key, long[] types, byte[][] values);
}
