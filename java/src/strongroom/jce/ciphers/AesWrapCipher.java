package strongroom.jce.ciphers;

import java.security.SecureRandom;
import java.security.spec.AlgorithmParameterSpec;
import strongroom.jce.keys.KeyKind;
import strongroom.jce.keys.Keys;
import strongroom.jce.library.Mechanism;

/** AES key wrap (SP 800-38F) with its default IV. */
public final class AesWrapCipher extends HsmCipher {
    private final long mechanism;

    public AesWrapCipher(Keys keys, long mechanism) {
        super(keys, KeyKind.AES, null);
        this.mechanism = mechanism;
    }

    @Override
    String refusal(boolean forKeys) {
        return null;
    }

    @Override
    void configure(AlgorithmParameterSpec parameters, SecureRandom random) {}

    @Override
    Mechanism mechanism() {
        return Mechanism.of(mechanism);
    }

    @Override
    protected int engineGetBlockSize() {
        return 8;
    }

    @Override
    int outputSize(int length) {
        int size = pending.size() + length;
        return encrypts ? size - size % 8 + 16 : Math.max(size - 8, 0);
    }
}
