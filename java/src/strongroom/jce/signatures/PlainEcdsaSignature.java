package strongroom.jce.signatures;

import static strongroom.jce.library.Pkcs11.*;

import strongroom.jce.keys.KeyKind;
import strongroom.jce.keys.Keys;
import strongroom.jce.library.Hash;
import strongroom.jce.library.Mechanism;

/** ECDSA with r and s joined (IEEE P1363), as in XML signatures and JWS. */
public final class PlainEcdsaSignature extends HsmSignature {
    private static final Mechanism MECHANISM = Mechanism.of(CKM_ECDSA);

    public PlainEcdsaSignature(Keys keys, Hash hash) {
        super(keys, KeyKind.EC, hash);
    }

    @Override
    byte[] sign(byte[] input) {
        return key.sign(MECHANISM, input);
    }

    @Override
    boolean verify(byte[] input, byte[] signature) {
        return signature.length == 2 * ((key.bits() + 7) / 8) && key.verify(MECHANISM, input, signature);
    }
}
