package strongroom.jce.keys;

import static java.nio.charset.StandardCharsets.UTF_8;
import static strongroom.jce.library.Pkcs11.*;

import com.amazonaws.cloudhsm.jce.jni.exception.CloudHsmException;
import com.amazonaws.cloudhsm.jce.jni.exception.InternalException;
import java.security.PublicKey;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import strongroom.jce.encoding.Software;
import strongroom.jce.library.Bridge;
import strongroom.jce.library.Mechanism;
import strongroom.jce.library.Template;

/** A key in the HSM, and what can be done with it. The key objects that applications see refer to it. */
public final class HsmKey {
    /** Work with this key's handle. */
    private interface Work<T> {
        T run(long library, long session, long handle);
    }

    /** The attributes that are read for each key. */
    static final long[] ATTRIBUTES = {
        CKA_CLASS, CKA_KEY_TYPE, CKA_LABEL, CKA_ID, CKA_TOKEN, CKA_PRIVATE, CKA_EXTRACTABLE, CKA_WRAP_WITH_TRUSTED, CKA_VALUE_LEN, CKA_CHECK_VALUE,
        CKA_PUBLIC_KEY_INFO,
    };

    public final KeyKind kind;
    /** One of CKO_…_KEY. */
    public final long objectClass;
    final Keys keys;
    private final Template attributes;
    /** Decoded at the first use. */
    private volatile PublicKey publicPart;

    // Written under this object's lock.
    private volatile long handle;
    private volatile String label;
    private volatile boolean isPersistent;
    private volatile boolean isDestroyed;

    private HsmKey(Keys keys, long handle, KeyKind kind, Template attributes) {
        this.keys = keys;
        this.handle = handle;
        this.kind = kind;
        this.attributes = attributes;
        objectClass = attributes.number(CKA_CLASS);
        label = new String(attributes.bytes(CKA_LABEL), UTF_8);
        isPersistent = attributes.flag(CKA_TOKEN);
    }

    /** Returns null if the object is not a key that this provider can use. */
    static HsmKey of(Keys keys, long handle, Template attributes) {
        KeyKind kind = KeyKind.of(attributes.number(CKA_CLASS), attributes.number(CKA_KEY_TYPE));
        return kind == null ? null : new HsmKey(keys, handle, kind, attributes);
    }

    public long handle() {
        return handle;
    }

    public String label() {
        return label;
    }

    public boolean isPersistent() {
        return isPersistent;
    }

    public boolean isDestroyed() {
        return isDestroyed;
    }

    /** Whether the application can find the key again by its label or id. */
    boolean isNamed() {
        return !label.isEmpty() || attributes.bytes(CKA_ID).length > 0;
    }

    /** The SubjectPublicKeyInfo of a public or private key. */
    public byte[] publicKeyInfo() {
        return attributes.bytes(CKA_PUBLIC_KEY_INFO).clone();
    }

    /** The public key of an RSA or EC key, as an object of the JDK. */
    PublicKey publicPart() {
        try {
            if (publicPart == null) {
                publicPart = Software.keyFactory(kind.algorithm).generatePublic(new X509EncodedKeySpec(publicKeyInfo()));
            }
            return publicPart;
        } catch (InvalidKeySpecException e) {
            throw new InternalException("The JDK can't read the public key", e);
        }
    }

    /** The length of a secret key, of a modulus, or of a curve's order. */
    public int bits() {
        switch (kind) {
            case RSA:
                return ((RSAKey) publicPart()).getModulus().bitLength();
            case EC:
                return ((ECKey) publicPart()).getParams().getOrder().bitLength();
            case DESEDE:
                return 192;
            default:
                return 8 * (int) attributes.number(CKA_VALUE_LEN);
        }
    }

    int checkValue() {
        return Arrays.hashCode(attributes.bytes(CKA_CHECK_VALUE));
    }

    /** Whether the application may read this private or secret key. */
    boolean isReadable() {
        return keys.connection.allowsExtraction() && attributes.flag(CKA_EXTRACTABLE) && !attributes.flag(CKA_WRAP_WITH_TRUSTED) && kind != KeyKind.MLDSA;
    }

    public byte[] encrypt(Mechanism mechanism, byte[] input) {
        return use((library, session, key) -> Bridge.encrypt(library, session, mechanism, key, input));
    }

    public byte[] decrypt(Mechanism mechanism, byte[] input) {
        return use((library, session, key) -> Bridge.decrypt(library, session, mechanism, key, input));
    }

    public byte[] sign(Mechanism mechanism, byte[] input) {
        return use((library, session, key) -> Bridge.sign(library, session, mechanism, key, input));
    }

    public boolean verify(Mechanism mechanism, byte[] input, byte[] signature) {
        return use((library, session, key) -> Bridge.verify(library, session, mechanism, key, input, signature));
    }

    public byte[] wrap(Mechanism mechanism, HsmKey payload) {
        try {
            return use((library, session, key) -> Bridge.wrap(library, session, mechanism, key, payload.handle));
        } finally {
            payload.keepReachable();
        }
    }

    public HsmKey unwrap(Mechanism mechanism, byte[] wrapped, Template template) {
        return keys.created(
                template, () -> use((library, session, key) -> Bridge.unwrap(library, session, mechanism, key, wrapped, template.types(), template.values())));
    }

    public HsmKey derive(Mechanism mechanism, Template template) {
        return keys.created(template, () -> use((library, session, key) -> Bridge.derive(library, session, mechanism, key, template.types(), template.values())));
    }

    public synchronized void setLabel(String text) {
        Template change = new Template().set(CKA_LABEL, text.getBytes(UTF_8));
        use((library, session, key) -> {
            Bridge.change(library, session, key, change.types(), change.values());
            return null;
        });
        label = text;
        keys.sessionKeys.add(this);
    }

    /** Replaces a session key by a persistent copy, because CKA_TOKEN can't be changed. */
    public synchronized void persist() {
        if (isPersistent) {
            return;
        }
        Template change = new Template().set(CKA_TOKEN, true);
        long original = handle;
        handle = use((library, session, key) -> Bridge.copy(library, session, key, change.types(), change.values()));
        isPersistent = true;
        keys.destroy(original);
    }

    public synchronized void destroy() {
        if (!isDestroyed) {
            keys.destroy(handle);
            isDestroyed = true;
        }
    }

    private <T> T use(Work<T> work) {
        if (isDestroyed) {
            throw new IllegalStateException("The key has been destroyed");
        }
        long used = handle;
        try {
            return keys.connection.call((library, session) -> work.run(library, session, used));
        } catch (CloudHsmException e) {
            // The lock waits for a persist() that has replaced the key during the call.
            synchronized (this) {
                if (used == handle) {
                    throw e;
                }
            }
            return use(work);
        } finally {
            keepReachable();
        }
    }

    /** Without this, the collector could find the key forgotten during its last use. Java 8 has no reachabilityFence. */
    private void keepReachable() {
        // JLS 12.6.1: an object is reachable while its lock is held.
        synchronized (this) {
            return;
        }
    }
}
