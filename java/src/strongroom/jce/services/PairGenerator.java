package strongroom.jce.services;

import static strongroom.jce.library.Pkcs11.*;

import com.amazonaws.cloudhsm.jce.jni.MldsaAlgorithm;
import com.amazonaws.cloudhsm.jce.jni.exception.AttributeException;
import com.amazonaws.cloudhsm.jce.provider.attributes.EcParams;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttribute;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMap;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMapBuilder;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyPairAttributesMap;
import java.math.BigInteger;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidParameterException;
import java.security.KeyPair;
import java.security.KeyPairGeneratorSpi;
import java.security.SecureRandom;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.RSAKeyGenParameterSpec;
import strongroom.jce.encoding.KeyEncodings;
import strongroom.jce.keys.KeyKind;
import strongroom.jce.keys.Keys;
import strongroom.jce.keys.Templates;
import strongroom.jce.library.Template;

/** Generates key pairs in the HSM, which uses its own random numbers. */
final class PairGenerator extends KeyPairGeneratorSpi {
    private final Keys keys;
    private final KeyKind kind;
    private Template ofPublic;
    private Template ofPrivate;

    PairGenerator(Keys keys, KeyKind kind) {
        this.keys = keys;
        this.kind = kind;
    }

    static String nameOf(MldsaAlgorithm set) {
        return set.name().replace("MlDsa", "ML-DSA-");
    }

    @Override
    public void initialize(int bits, SecureRandom random) {
        try {
            if (kind == KeyKind.RSA) {
                initialize(new RSAKeyGenParameterSpec(bits, RSAKeyGenParameterSpec.F4), random);
            } else if (kind == KeyKind.EC) {
                initialize(new ECGenParameterSpec("secp" + bits + "r1"), random);
            } else if (kind == KeyKind.EDDSA && (bits == 255 || bits == 256)) {
                initialize(new KeyPairAttributesMap(), random);
            } else {
                throw new InvalidParameterException("The HSM has no " + kind.algorithm + " keys of " + bits + " bits");
            }
        } catch (InvalidAlgorithmParameterException e) {
            throw new InvalidParameterException(e.getMessage());
        }
    }

    @Override
    public void initialize(AlgorithmParameterSpec parameters, SecureRandom random) throws InvalidAlgorithmParameterException {
        try {
            prepare(parameters instanceof KeyPairAttributesMap
                    ? (KeyPairAttributesMap) parameters
                    : new KeyPairAttributesMap(attributesOf(parameters).build(), new KeyAttributesMap()));
        } catch (AttributeException | IllegalArgumentException e) {
            throw new InvalidAlgorithmParameterException(e.getMessage(), e);
        }
    }

    @Override
    public KeyPair generateKeyPair() {
        if (ofPublic == null) {
            KeyAttributesMapBuilder usual = new KeyAttributesMapBuilder();
            if (kind == KeyKind.RSA) {
                usual.put(KeyAttribute.MODULUS_BITS, 2048);
            } else if (kind == KeyKind.EC) {
                usual.put(KeyAttribute.EC_PARAMS, EcParams.EC_CURVE_PRIME256);
            } else if (kind == KeyKind.MLDSA) {
                usual.put(KeyAttribute.MLDSA_ALGORITHM, MldsaAlgorithm.MlDsa65);
            }
            prepare(new KeyPairAttributesMap(usual.build(), new KeyAttributesMap()));
        }
        return keys.generatePair(kind, ofPublic, ofPrivate);
    }

    private void prepare(KeyPairAttributesMap attributes) {
        Template first = Templates.forNewKey(CKO_PUBLIC_KEY, kind, attributes.getPublic());
        ofPrivate = Templates.forNewKey(CKO_PRIVATE_KEY, kind, attributes.getPrivate());
        ofPublic = first;
    }

    private KeyAttributesMapBuilder attributesOf(AlgorithmParameterSpec parameters) throws InvalidAlgorithmParameterException {
        KeyAttributesMapBuilder attributes = new KeyAttributesMapBuilder();
        if (kind == KeyKind.RSA && parameters instanceof RSAKeyGenParameterSpec) {
            RSAKeyGenParameterSpec rsa = (RSAKeyGenParameterSpec) parameters;
            BigInteger exponent = rsa.getPublicExponent() == null ? RSAKeyGenParameterSpec.F4 : rsa.getPublicExponent();
            return attributes.put(KeyAttribute.MODULUS_BITS, rsa.getKeysize()).put(KeyAttribute.PUBLIC_EXPONENT, exponent.toByteArray());
        }
        if (kind == KeyKind.EC && (parameters instanceof ECGenParameterSpec || parameters instanceof ECParameterSpec)) {
            return attributes.put(KeyAttribute.EC_PARAMS, KeyEncodings.curve(parameters));
        }
        String name = nameIn(parameters);
        if (kind == KeyKind.EDDSA && name.equalsIgnoreCase("Ed25519")) {
            return attributes;
        }
        for (MldsaAlgorithm set : MldsaAlgorithm.values()) {
            if (kind == KeyKind.MLDSA && name.equalsIgnoreCase(nameOf(set))) {
                return attributes.put(KeyAttribute.MLDSA_ALGORITHM, set);
            }
        }
        throw new InvalidAlgorithmParameterException("These parameters do not describe a key of type " + kind.algorithm + ". Use a KeyPairAttributesMap");
    }

    /** Returns the name in a NamedParameterSpec, which Java 8 does not have, or "". */
    private static String nameIn(AlgorithmParameterSpec parameters) {
        try {
            Class<?> named = Class.forName("java.security.spec.NamedParameterSpec");
            return named.isInstance(parameters) ? (String) named.getMethod("getName").invoke(parameters) : "";
        } catch (ReflectiveOperationException e) {
            return "";
        }
    }
}
