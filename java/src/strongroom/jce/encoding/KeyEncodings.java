package strongroom.jce.encoding;

import com.amazonaws.cloudhsm.jce.jni.MldsaAlgorithm;
import java.io.IOException;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.util.Arrays;

/** Curves, points and the standard encodings of keys that Java 8 can't read. Invalid input throws IllegalArgumentException. */
public final class KeyEncodings {
    private static final String ED25519 = "2b6570";
    /** The last number of the identifier, which follows, is 17 to 19 for the parameter sets 1 to 3. */
    private static final String ML_DSA = "6086480165030403";

    private KeyEncodings() {}

    /** Returns the identifier of a named curve in DER. */
    public static byte[] curve(AlgorithmParameterSpec curve) {
        try {
            return Software.parameters("EC", curve).getEncoded();
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Returns the length of a coordinate in bytes. */
    public static int coordinateSize(byte[] curve) {
        ECParameterSpec parameters;
        try {
            AlgorithmParameters decoder = AlgorithmParameters.getInstance("EC");
            decoder.init(curve);
            parameters = decoder.getParameterSpec(ECParameterSpec.class);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException("EC_PARAMS is missing or is not a named curve", e);
        }
        return (parameters.getCurve().getField().getFieldSize() + 7) / 8;
    }

    /** SEC 1, 2.3.3, uncompressed. */
    public static byte[] point(ECPoint point, int coordinateSize) {
        if (ECPoint.POINT_INFINITY.equals(point)) {
            throw new IllegalArgumentException("The point at infinity is not a public key");
        }
        return Bytes.join(new byte[] {4}, Bytes.fixed(point.getAffineX(), coordinateSize), Bytes.fixed(point.getAffineY(), coordinateSize));
    }

    /** Returns the key in a SubjectPublicKeyInfo (RFC 5280, 4.1). */
    public static byte[] publicValue(byte[] info) {
        Der fields = new Der(info).sequence();
        fields.sequence();
        byte[] bits = fields.next(Der.BITS);
        return Arrays.copyOfRange(bits, 1, bits.length);
    }

    public static byte[] ed25519Public(byte[] info) {
        requireEd25519(new Der(info).sequence());
        return publicValue(info);
    }

    /** Returns the seed in a PKCS#8 encoding (RFC 8410, 7). */
    public static byte[] ed25519Private(byte[] pkcs8) {
        Der fields = new Der(pkcs8).sequence();
        fields.next(Der.INTEGER);
        requireEd25519(fields);
        return new Der(fields.next(Der.OCTETS)).next(Der.OCTETS);
    }

    /** Returns the parameter set in the SubjectPublicKeyInfo of an ML-DSA key (RFC 9881, 2). */
    public static MldsaAlgorithm mlDsaParameters(byte[] info) {
        String identifier = algorithmOf(new Der(info).sequence());
        return Arrays.stream(MldsaAlgorithm.values())
                .filter(set -> identifier.equals(ML_DSA + Integer.toHexString(17 + set.ordinal())))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("The key is not an ML-DSA key"));
    }

    private static void requireEd25519(Der fields) {
        if (!algorithmOf(fields).equals(ED25519)) {
            throw new IllegalArgumentException("The key is not an Ed25519 key");
        }
    }

    private static String algorithmOf(Der fields) {
        return Bytes.toHex(fields.sequence().next(Der.OID));
    }
}
