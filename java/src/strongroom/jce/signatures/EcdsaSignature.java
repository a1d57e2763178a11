package strongroom.jce.signatures;

import static strongroom.jce.library.Pkcs11.*;

import java.math.BigInteger;
import java.security.InvalidAlgorithmParameterException;
import java.security.SignatureException;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.ECParameterSpec;
import java.util.Arrays;
import strongroom.jce.encoding.Bytes;
import strongroom.jce.encoding.Der;
import strongroom.jce.keys.KeyKind;
import strongroom.jce.keys.Keys;
import strongroom.jce.library.Hash;
import strongroom.jce.library.Mechanism;

/** ECDSA. Java encodes r and s in DER (RFC 3279, 2.2.3), and PKCS#11 joins them. */
public final class EcdsaSignature extends HsmSignature {
    private static final Mechanism MECHANISM = Mechanism.of(CKM_ECDSA);

    public EcdsaSignature(Keys keys, Hash hash) {
        super(keys, KeyKind.EC, hash);
    }

    @Override
    byte[] sign(byte[] input) {
        return toDer(key.sign(MECHANISM, input));
    }

    @Override
    boolean verify(byte[] input, byte[] signature) throws SignatureException {
        int size = (key.bits() + 7) / 8;
        byte[] joined;
        try {
            Der numbers = new Der(signature).sequence();
            joined = Bytes.join(Bytes.fixed(new BigInteger(numbers.next(Der.INTEGER)), size), Bytes.fixed(new BigInteger(numbers.next(Der.INTEGER)), size));
        } catch (IllegalArgumentException e) {
            throw new SignatureException("The signature is not two numbers of this curve in DER", e);
        }
        // A signature has only one valid encoding.
        return Arrays.equals(toDer(joined), signature) && key.verify(MECHANISM, input, joined);
    }

    @Override
    protected void engineSetParameter(AlgorithmParameterSpec parameters) throws InvalidAlgorithmParameterException {
        // Certificates can repeat the key's curve as the parameter.
        if (!(parameters instanceof ECParameterSpec)) {
            super.engineSetParameter(parameters);
        }
    }

    private static byte[] toDer(byte[] joined) {
        int half = joined.length / 2;
        byte[] r = new BigInteger(1, Arrays.copyOf(joined, half)).toByteArray();
        byte[] s = new BigInteger(1, Arrays.copyOfRange(joined, half, joined.length)).toByteArray();
        return Der.encode(Der.SEQUENCE, Der.encode(Der.INTEGER, r), Der.encode(Der.INTEGER, s));
    }
}
