package strongroom.jce.library;

import static strongroom.jce.library.Pkcs11.*;

/** A mechanism of PKCS#11 with its parameter. java/bridge/mechanism.c reads the fields. */
public final class Mechanism {
    // The annotation makes javac write these numbers into a C header.
    @java.lang.annotation.Native
    private static final int NONE = 0, IV = 1, COUNTER = 2, GCM = 3, PSS = 4, OAEP = 5, RSA_AES = 6, ECDH = 7, PREHASH = 8, COUNTER_KDF = 9;

    private final long type;
    private final int shape;
    private final long function;
    private final long mgf;
    private final long size;
    private final byte[] first;
    private final byte[] second;

    private Mechanism(long type, int shape, long function, long mgf, long size, byte[] first, byte[] second) {
        this.type = type;
        this.shape = shape;
        this.function = function;
        this.mgf = mgf;
        this.size = size;
        this.first = first;
        this.second = second;
    }

    public static Mechanism of(long type) {
        return new Mechanism(type, NONE, 0, 0, 0, null, null);
    }

    public static Mechanism withIv(long type, byte[] iv) {
        return new Mechanism(type, IV, 0, 0, 0, iv, null);
    }

    /** AES-CTR in which all 128 bits count. */
    public static Mechanism counter(byte[] block) {
        return new Mechanism(CKM_AES_CTR, COUNTER, 0, 0, 0, block, null);
    }

    public static Mechanism gcm(byte[] iv, byte[] associated, int tagBits) {
        return new Mechanism(CKM_AES_GCM, GCM, 0, 0, tagBits, iv, associated);
    }

    /** AES-GCM whose ciphertext begins with an IV of 12 bytes, which the HSM generates. */
    public static Mechanism gcmWithIvInFront(byte[] associated, int tagBits) {
        return new Mechanism(CKM_CLOUDHSM_AES_GCM, GCM, 0, 0, tagBits, null, associated);
    }

    public static Mechanism pss(Hash hash, Hash mgf, int saltBytes) {
        return new Mechanism(CKM_RSA_PKCS_PSS, PSS, hash.mechanism, mgf.mgf, saltBytes, null, null);
    }

    public static Mechanism oaep(Hash hash, Hash mgf, byte[] label) {
        return new Mechanism(CKM_RSA_PKCS_OAEP, OAEP, hash.mechanism, mgf.mgf, 0, label, null);
    }

    /** OAEP of a new AES-256 key, followed by the key that it wraps. */
    public static Mechanism rsaAes(Hash hash, Hash mgf, byte[] label) {
        return new Mechanism(CKM_RSA_AES_KEY_WRAP, RSA_AES, hash.mechanism, mgf.mgf, 256, label, null);
    }

    /** ECDH with the key derivation function of ANSI X9.63. */
    public static Mechanism ecdh(Hash hash, byte[] point, byte[] sharedInfo) {
        return new Mechanism(CKM_ECDH1_DERIVE, ECDH, hash.kdf, 0, 0, point, sharedInfo);
    }

    public static Mechanism ed25519ph() {
        return new Mechanism(CKM_EDDSA, PREHASH, 0, 0, 0, null, null);
    }

    /** SP 800-108 in counter mode with AES-CMAC. The counter is between prefix and suffix. */
    public static Mechanism cmacKdf(int counterBits, byte[] prefix, byte[] suffix) {
        return new Mechanism(CKM_SP800_108_COUNTER_KDF, COUNTER_KDF, CKM_AES_CMAC, 0, counterBits, prefix, suffix);
    }
}
