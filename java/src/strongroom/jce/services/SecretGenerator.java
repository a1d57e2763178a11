package strongroom.jce.services;

import static strongroom.jce.library.Pkcs11.*;

import com.amazonaws.cloudhsm.jce.jni.exception.AttributeException;
import com.amazonaws.cloudhsm.jce.provider.CloudHsmSecretKey;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttribute;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMap;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMapBuilder;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidParameterException;
import java.security.SecureRandom;
import java.security.spec.AlgorithmParameterSpec;
import javax.crypto.KeyGeneratorSpi;
import javax.crypto.SecretKey;
import strongroom.jce.keys.KeyKind;
import strongroom.jce.keys.Keys;
import strongroom.jce.keys.Templates;
import strongroom.jce.library.Template;

/** Generates secret keys in the HSM, which uses its own random numbers. */
final class SecretGenerator extends KeyGeneratorSpi {
    private final Keys keys;
    private final KeyKind kind;
    private final String algorithm;
    private final int usualBits;
    private Template template;

    SecretGenerator(Keys keys, KeyKind kind, String algorithm, int usualBits) {
        this.keys = keys;
        this.kind = kind;
        this.algorithm = algorithm;
        this.usualBits = usualBits;
        engineInit(null);
    }

    @Override
    protected void engineInit(SecureRandom random) {
        engineInit(usualBits, random);
    }

    @Override
    protected void engineInit(int bits, SecureRandom random) {
        try {
            engineInit(new KeyAttributesMapBuilder().put(KeyAttribute.SIZE, bits).build(), random);
        } catch (InvalidAlgorithmParameterException e) {
            throw new InvalidParameterException(e.getMessage());
        }
    }

    @Override
    protected void engineInit(AlgorithmParameterSpec parameters, SecureRandom random) throws InvalidAlgorithmParameterException {
        if (!(parameters instanceof KeyAttributesMap)) {
            throw new InvalidAlgorithmParameterException("The parameters of a new key must be a KeyAttributesMap");
        }
        KeyAttributesMap attributes = new KeyAttributesMapBuilder().put(KeyAttribute.SIZE, usualBits).putAll((KeyAttributesMap) parameters).build();
        int bits = (Integer) attributes.get(KeyAttribute.SIZE);
        if (kind == KeyKind.AES && bits != 128 && bits != 192 && bits != 256) {
            throw new InvalidAlgorithmParameterException("An AES key has 128, 192 or 256 bits, not " + bits);
        }
        try {
            template = Templates.forNewKey(CKO_SECRET_KEY, kind, attributes);
        } catch (AttributeException e) {
            throw new InvalidAlgorithmParameterException(e.getMessage(), e);
        }
    }

    @Override
    protected SecretKey engineGenerateKey() {
        return new CloudHsmSecretKey(keys.generate(kind, template), algorithm);
    }
}
