package strongroom.jce.services;

import static strongroom.jce.library.Pkcs11.*;

import com.amazonaws.cloudhsm.jce.jni.exception.AttributeException;
import com.amazonaws.cloudhsm.jce.jni.exception.InternalException;
import com.amazonaws.cloudhsm.jce.jni.exception.KeyUsageException;
import com.amazonaws.cloudhsm.jce.provider.CloudHsmSecretKey;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttribute;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMap;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMapBuilder;
import com.amazonaws.cloudhsm.jce.provider.spec.EcdhWithX963KdfParamSpec;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.Key;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.security.interfaces.ECPublicKey;
import java.security.spec.AlgorithmParameterSpec;
import javax.crypto.KeyAgreementSpi;
import javax.crypto.SecretKey;
import strongroom.jce.encoding.KeyEncodings;
import strongroom.jce.keys.HsmKey;
import strongroom.jce.keys.KeyKind;
import strongroom.jce.keys.Keys;
import strongroom.jce.keys.Templates;
import strongroom.jce.library.Hash;
import strongroom.jce.library.Mechanism;

/** ECDH with the key derivation function of ANSI X9.63. The result is a key in the HSM. */
final class EcdhAgreement extends KeyAgreementSpi {
    private final Keys keys;
    private final Hash hash;
    private HsmKey key;
    private EcdhWithX963KdfParamSpec parameters;
    private byte[] peer;

    EcdhAgreement(Keys keys, Hash hash) {
        this.keys = keys;
        this.hash = hash;
    }

    @Override
    protected void engineInit(Key given, SecureRandom random) throws InvalidKeyException {
        begin(given, new EcdhWithX963KdfParamSpec(null, new KeyAttributesMap()));
    }

    @Override
    protected void engineInit(Key given, AlgorithmParameterSpec spec, SecureRandom random) throws InvalidKeyException, InvalidAlgorithmParameterException {
        if (spec instanceof EcdhWithX963KdfParamSpec) {
            begin(given, (EcdhWithX963KdfParamSpec) spec);
        } else if (spec instanceof KeyAttributesMap) {
            begin(given, new EcdhWithX963KdfParamSpec(null, (KeyAttributesMap) spec));
        } else {
            throw new InvalidAlgorithmParameterException("The parameters must be a KeyAttributesMap or an EcdhWithX963KdfParamSpec");
        }
    }

    @Override
    protected Key engineDoPhase(Key other, boolean isLast) throws InvalidKeyException {
        if (key == null || !isLast) {
            throw new IllegalStateException("Call init(), then doPhase() once, as the last phase");
        }
        if (!(other instanceof ECPublicKey)) {
            throw new InvalidKeyException("The other party's key must be an ECPublicKey");
        }
        try {
            peer = KeyEncodings.point(((ECPublicKey) other).getW(), (key.bits() + 7) / 8);
        } catch (IllegalArgumentException e) {
            throw new InvalidKeyException("The other party's key is not on the curve of the private key", e);
        }
        return null;
    }

    @Override
    protected SecretKey engineGenerateSecret(String algorithm) throws NoSuchAlgorithmException, InvalidKeyException {
        if (peer == null) {
            throw new IllegalStateException("Call doPhase() first");
        }
        KeyKind kind = KeyKind.named(algorithm);
        if (!kind.isSecret()) {
            throw new NoSuchAlgorithmException(algorithm + " is not a type of secret key");
        }
        KeyAttributesMap attributes =
                new KeyAttributesMapBuilder().put(KeyAttribute.SIZE, kind == KeyKind.DESEDE ? 192 : 256).putAll(parameters.getKeyAttributesMap()).build();
        Mechanism mechanism = Mechanism.ecdh(hash, peer, parameters.getSharedInfo());
        peer = null;
        try {
            return new CloudHsmSecretKey(key.derive(mechanism, Templates.forNewKey(CKO_SECRET_KEY, kind, attributes)), algorithm);
        } catch (AttributeException | InternalException | KeyUsageException e) {
            throw new InvalidKeyException(e.getMessage(), e);
        }
    }

    @Override
    protected byte[] engineGenerateSecret() {
        throw new UnsupportedOperationException("The secret stays in the HSM. Call generateSecret(algorithm)");
    }

    @Override
    protected int engineGenerateSecret(byte[] output, int offset) {
        return engineGenerateSecret().length;
    }

    private void begin(Key given, EcdhWithX963KdfParamSpec spec) throws InvalidKeyException {
        key = keys.usable(given, KeyKind.EC, CKO_PRIVATE_KEY);
        parameters = spec;
        peer = null;
    }
}
