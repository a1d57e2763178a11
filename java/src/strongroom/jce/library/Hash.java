package strongroom.jce.library;

import static strongroom.jce.library.Pkcs11.*;

import java.security.InvalidAlgorithmParameterException;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.MGF1ParameterSpec;
import java.util.Arrays;
import strongroom.jce.encoding.Bytes;
import strongroom.jce.encoding.Der;

/** The hash functions, with their numbers in PKCS#11. */
public enum Hash {
    SHA1("SHA-1", 20, CKM_SHA_1, CKM_SHA_1_HMAC, 1, 2, "2b0e03021a"),
    SHA224("SHA-224", 28, CKM_SHA224, CKM_SHA224_HMAC, 5, 5, "608648016503040204"),
    SHA256("SHA-256", 32, CKM_SHA256, CKM_SHA256_HMAC, 2, 6, "608648016503040201"),
    SHA384("SHA-384", 48, CKM_SHA384, CKM_SHA384_HMAC, 3, 7, "608648016503040202"),
    SHA512("SHA-512", 64, CKM_SHA512, CKM_SHA512_HMAC, 4, 8, "608648016503040203");

    public final String standardName;
    /** In bytes. */
    public final int size;
    public final long hmac;
    final long mechanism;
    /** CKG_MGF1_… */
    final long mgf;
    /** CKD_…_KDF */
    final long kdf;
    private final byte[] identifier;

    Hash(String standardName, int size, long mechanism, long hmac, long mgf, long kdf, String identifier) {
        this.standardName = standardName;
        this.size = size;
        this.mechanism = mechanism;
        this.hmac = hmac;
        this.mgf = mgf;
        this.kdf = kdf;
        this.identifier = Bytes.fromHex(identifier);
    }

    public static Hash named(String name) throws InvalidAlgorithmParameterException {
        for (Hash hash : values()) {
            if (hash.name().equalsIgnoreCase(name) || hash.standardName.equalsIgnoreCase(name)) {
                return hash;
            }
        }
        throw new InvalidAlgorithmParameterException("Unknown hash function " + name + ". Known functions: " + Arrays.toString(values()));
    }

    /** Returns the hash function of a mask generation function in the parameters of OAEP or PSS. */
    public static Hash ofMask(String function, AlgorithmParameterSpec parameters) throws InvalidAlgorithmParameterException {
        if (!"MGF1".equalsIgnoreCase(function) || !(parameters instanceof MGF1ParameterSpec)) {
            throw new InvalidAlgorithmParameterException("The mask generation function must be MGF1, with an MGF1ParameterSpec");
        }
        return named(((MGF1ParameterSpec) parameters).getDigestAlgorithm());
    }

    /** RFC 8017, 9.2. */
    public byte[] digestInfo(byte[] digest) {
        byte[] algorithm = Der.encode(Der.SEQUENCE, Der.encode(Der.OID, identifier), Der.encode(Der.NULL));
        return Der.encode(Der.SEQUENCE, algorithm, Der.encode(Der.OCTETS, digest));
    }
}
