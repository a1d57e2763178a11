package strongroom.jce.keys;

import static strongroom.jce.library.Pkcs11.*;

import com.amazonaws.cloudhsm.jce.jni.exception.CloudHsmException;
import com.amazonaws.cloudhsm.jce.jni.exception.InternalException;
import com.amazonaws.cloudhsm.jce.provider.CloudHsmEcPrivateKey;
import com.amazonaws.cloudhsm.jce.provider.CloudHsmEcPublicKey;
import com.amazonaws.cloudhsm.jce.provider.CloudHsmEdDSAPrivateKey;
import com.amazonaws.cloudhsm.jce.provider.CloudHsmEdDSAPublicKey;
import com.amazonaws.cloudhsm.jce.provider.CloudHsmMldsaPrivateKey;
import com.amazonaws.cloudhsm.jce.provider.CloudHsmMldsaPublicKey;
import com.amazonaws.cloudhsm.jce.provider.CloudHsmRsaPrivateCrtKey;
import com.amazonaws.cloudhsm.jce.provider.CloudHsmRsaPublicKey;
import com.amazonaws.cloudhsm.jce.provider.CloudHsmSecretKey;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMap;
import java.io.NotSerializableException;
import java.io.ObjectStreamException;
import java.math.BigInteger;
import java.security.Key;
import java.security.KeyRep;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.function.Function;
import javax.security.auth.DestroyFailedException;
import javax.security.auth.Destroyable;
import strongroom.jce.encoding.Bytes;
import strongroom.jce.encoding.Software;
import strongroom.jce.library.Mechanism;
import strongroom.jce.library.Refusal;
import strongroom.jce.library.Template;

/** What all key objects of this provider share. Private and secret keys are equal if they refer to the same key in the HSM. */
public abstract class JavaKey implements Key, Destroyable {
    private static final long serialVersionUID = 1;

    final transient HsmKey stored;
    private final String algorithm;

    protected JavaKey(HsmKey stored, String algorithm) {
        this.stored = stored;
        this.algorithm = algorithm;
    }

    public static Key of(HsmKey key) {
        boolean isPublic = key.objectClass == CKO_PUBLIC_KEY;
        switch (key.kind) {
            case RSA:
                return isPublic ? new CloudHsmRsaPublicKey(key) : new CloudHsmRsaPrivateCrtKey(key);
            case EC:
                return isPublic ? new CloudHsmEcPublicKey(key) : new CloudHsmEcPrivateKey(key);
            case EDDSA:
                return isPublic ? new CloudHsmEdDSAPublicKey(key) : new CloudHsmEdDSAPrivateKey(key);
            case MLDSA:
                return isPublic ? new CloudHsmMldsaPublicKey(key) : new CloudHsmMldsaPrivateKey(key);
            default:
                return new CloudHsmSecretKey(key, key.kind.algorithm);
        }
    }

    /** The key's reference, as cloudhsm-cli shows it. */
    public final long getHandle() {
        return stored.handle();
    }

    public final String getLabel() {
        return stored.label();
    }

    @Override
    public String getAlgorithm() {
        return algorithm;
    }

    /** Null if the key can't be read. */
    @Override
    public final String getFormat() {
        return stored.objectClass == CKO_PUBLIC_KEY ? "X.509" : !stored.isReadable() ? null : stored.objectClass == CKO_SECRET_KEY ? "RAW" : "PKCS#8";
    }

    /** Null if the key can't be read. */
    @Override
    public final byte[] getEncoded() {
        return stored.objectClass == CKO_PUBLIC_KEY ? stored.publicKeyInfo() : stored.isReadable() ? extract() : null;
    }

    /** Deletes the key in the HSM, also a persistent one. */
    @Override
    public final void destroy() throws DestroyFailedException {
        try {
            stored.destroy();
        } catch (CloudHsmException e) {
            DestroyFailedException failed = new DestroyFailedException(e.getMessage());
            failed.initCause(e);
            throw failed;
        }
    }

    @Override
    public final boolean isDestroyed() {
        return stored.isDestroyed();
    }

    @Override
    public final boolean equals(Object other) {
        if (stored.objectClass == CKO_PUBLIC_KEY) {
            // The JDK's public keys compare encodings, and equality must be symmetric.
            return other instanceof PublicKey && Arrays.equals(getEncoded(), ((PublicKey) other).getEncoded());
        }
        return other instanceof JavaKey && ((JavaKey) other).stored.keys == stored.keys && ((JavaKey) other).getHandle() == getHandle();
    }

    @Override
    public final int hashCode() {
        if (stored.objectClass == CKO_PUBLIC_KEY && (stored.kind == KeyKind.RSA || stored.kind == KeyKind.EC)) {
            return publicPart().hashCode();
        }
        // The handle changes when a key store makes the key persistent.
        return stored.objectClass == CKO_SECRET_KEY ? stored.checkValue() : Arrays.hashCode(stored.publicKeyInfo());
    }

    @Override
    public final String toString() {
        return String.format("%s(0x%016x, \"%s\")", getClass().getSimpleName(), getHandle(), getLabel());
    }

    /** The public key of an RSA or EC key, as an object of the JDK. */
    protected final PublicKey publicPart() {
        return stored.publicPart();
    }

    /** Returns a part of an RSA or EC private key, or null if the key can't be read. */
    protected final BigInteger privatePart(Function<PrivateKey, BigInteger> part) {
        byte[] encoded = getEncoded();
        if (encoded == null && isOfferedToProvider()) {
            // Bouncy Castle accepts null parts, and fails only when it uses them. After an exception, Java tries the next provider.
            throw new UnsupportedOperationException("The key can't leave the HSM. Install its provider with Security.addProvider(), and use one of its algorithms");
        }
        try {
            return encoded == null ? null : part.apply(Software.keyFactory(algorithm).generatePrivate(new PKCS8EncodedKeySpec(encoded)));
        } catch (InvalidKeySpecException e) {
            throw new InternalException("The JDK can't read the key", e);
        } finally {
            if (encoded != null) {
                Bytes.erase(encoded);
            }
        }
    }

    protected final Object writeReplace() throws ObjectStreamException {
        if (stored.objectClass != CKO_PUBLIC_KEY) {
            throw new NotSerializableException("A key in the HSM can't be serialized. Store its label instead");
        }
        return new KeyRep(KeyRep.Type.PUBLIC, algorithm, getFormat(), getEncoded());
    }

    /** Whether a Signature, Cipher or KeyAgreement is looking for a provider that accepts the key. */
    private static boolean isOfferedToProvider() {
        return Arrays.stream(new Throwable().getStackTrace())
                .anyMatch(caller -> caller.getClassName().startsWith("java") && caller.getMethodName().equals("chooseProvider"));
    }

    /** Keys are sensitive, so they leave the HSM only by wrapping. All rules of the cluster for wrapping apply. */
    private byte[] extract() {
        Template template = Templates.forNewKey(CKO_SECRET_KEY, KeyKind.AES, new KeyAttributesMap()).set(CKA_VALUE_LEN, 32L);
        Mechanism gcm = Mechanism.gcmWithIvInFront(null, 128);
        HsmKey wrapping = stored.keys.generate(KeyKind.AES, template);
        try {
            return wrapping.decrypt(gcm, wrapping.wrap(gcm, stored));
        } catch (CloudHsmException e) {
            if (Refusal.caused(e, CKR_KEY_NOT_WRAPPABLE, CKR_KEY_UNEXTRACTABLE, CKR_KEY_FUNCTION_NOT_PERMITTED, CKR_ACTION_PROHIBITED)) {
                return null;
            }
            throw e;
        } finally {
            wrapping.destroy();
        }
    }
}
