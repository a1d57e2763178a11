package strongroom.jce.signatures;

import com.amazonaws.cloudhsm.jce.jni.MldsaAlgorithm;
import java.security.InvalidKeyException;
import strongroom.jce.encoding.KeyEncodings;
import strongroom.jce.keys.HsmKey;
import strongroom.jce.keys.KeyKind;
import strongroom.jce.keys.Keys;
import strongroom.jce.library.Mechanism;

/** Ed25519 and ML-DSA, for which the HSM gets the whole message. */
public final class MessageSignature extends HsmSignature {
    private final Mechanism mechanism;
    /** The parameter set in the algorithm's name, or null. */
    private final MldsaAlgorithm set;

    public MessageSignature(Keys keys, KeyKind kind, Mechanism mechanism, MldsaAlgorithm set) {
        super(keys, kind, null);
        this.mechanism = mechanism;
        this.set = set;
    }

    @Override
    void check(HsmKey given) throws InvalidKeyException {
        if (set != null && KeyEncodings.mlDsaParameters(given.publicKeyInfo()) != set) {
            throw new InvalidKeyException("This signature needs a key of " + set);
        }
    }

    @Override
    byte[] sign(byte[] input) {
        return key.sign(mechanism, input);
    }

    @Override
    boolean verify(byte[] input, byte[] signature) {
        return key.verify(mechanism, input, signature);
    }
}
