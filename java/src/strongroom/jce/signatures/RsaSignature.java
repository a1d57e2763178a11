package strongroom.jce.signatures;

import static strongroom.jce.library.Pkcs11.*;

import strongroom.jce.keys.KeyKind;
import strongroom.jce.keys.Keys;
import strongroom.jce.library.Hash;
import strongroom.jce.library.Mechanism;

/** RSASSA-PKCS1-v1_5 (RFC 8017, 8.2). Without a hash, the caller gives the DigestInfo. */
public final class RsaSignature extends HsmSignature {
    private static final Mechanism MECHANISM = Mechanism.of(CKM_RSA_PKCS);

    private final Hash hash;

    public RsaSignature(Keys keys, Hash hash) {
        super(keys, KeyKind.RSA, hash);
        this.hash = hash;
    }

    @Override
    byte[] sign(byte[] input) {
        return key.sign(MECHANISM, encode(input));
    }

    @Override
    boolean verify(byte[] input, byte[] signature) {
        return key.verify(MECHANISM, encode(input), signature);
    }

    private byte[] encode(byte[] input) {
        return hash == null ? input : hash.digestInfo(input);
    }
}
