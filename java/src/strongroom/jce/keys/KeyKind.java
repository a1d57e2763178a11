package strongroom.jce.keys;

import static strongroom.jce.library.Pkcs11.*;

import com.amazonaws.cloudhsm.jce.provider.attributes.KeyType;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Locale;

/** The types of keys. */
public enum KeyKind {
    AES(KeyType.AES, "AES", CKK_AES, CKM_AES_KEY_GEN),
    DESEDE(KeyType.DESEDE, "DESede", CKK_DES3, CKM_DES3_KEY_GEN),
    GENERIC(KeyType.GENERIC_SECRET, "GenericSecret", CKK_GENERIC_SECRET, CKM_GENERIC_SECRET_KEY_GEN),
    RSA(KeyType.RSA, "RSA", CKK_RSA, CKM_RSA_PKCS_KEY_PAIR_GEN),
    EC(KeyType.EC, "EC", CKK_EC, CKM_EC_KEY_PAIR_GEN),
    EDDSA(KeyType.EDDSA, "EdDSA", CKK_EC_EDWARDS, CKM_EC_EDWARDS_KEY_PAIR_GEN),
    MLDSA(KeyType.MLDSA, "ML-DSA", CKK_ML_DSA, CKM_ML_DSA_KEY_PAIR_GEN);

    public final String algorithm;
    final long number;
    final long generation;
    private final KeyType type;

    KeyKind(KeyType type, String algorithm, long number, long generation) {
        this.type = type;
        this.algorithm = algorithm;
        this.number = number;
        this.generation = generation;
    }

    /** Returns the kind for a name that {@link Key#getAlgorithm} returns. */
    public static KeyKind named(String algorithm) throws NoSuchAlgorithmException {
        String name = String.valueOf(algorithm)
                .toUpperCase(Locale.ROOT)
                .replaceAll("^HMAC.*", "GenericSecret")
                .replaceAll("^ML-DSA-.*", "ML-DSA")
                .replaceAll("^ECDSA$|^ECDH$", "EC")
                .replace("ED25519", "EdDSA")
                .replace("TRIPLEDES", "DESede");
        return Arrays.stream(values())
                .filter(kind -> kind.algorithm.equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> new NoSuchAlgorithmException("The HSM has no keys of type " + algorithm));
    }

    static KeyKind of(KeyType type) {
        return Arrays.stream(values()).filter(kind -> kind.type == type).findFirst().orElseThrow(IllegalArgumentException::new);
    }

    /** Returns null for objects that this provider can't use, such as certificates. */
    static KeyKind of(long objectClass, long number) {
        if (objectClass != CKO_SECRET_KEY && objectClass != CKO_PRIVATE_KEY && objectClass != CKO_PUBLIC_KEY) {
            return null;
        }
        // PKCS#11 has a type of secret key for each HMAC.
        return Arrays.stream(values()).filter(kind -> kind.number == number).findFirst().orElse(objectClass == CKO_SECRET_KEY ? GENERIC : null);
    }

    public boolean isSecret() {
        return this == AES || this == DESEDE || this == GENERIC;
    }
}
