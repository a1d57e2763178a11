package strongroom.jce.keys;

import static strongroom.jce.library.Pkcs11.*;

import com.amazonaws.cloudhsm.jce.jni.exception.AttributeException;
import com.amazonaws.cloudhsm.jce.jni.exception.InternalException;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttribute;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMap;
import java.security.InvalidKeyException;
import java.security.Key;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import javax.crypto.SecretKey;
import strongroom.jce.encoding.KeyEncodings;
import strongroom.jce.encoding.Software;

/** Imports keys that exist in Java's heap. */
public final class Imports {
    private Imports() {}

    /** Imports a key whose parts are in the attributes. */
    public static HsmKey of(Keys keys, long objectClass, KeyKind kind, KeyAttributesMap attributes) throws InvalidKeyException {
        if (kind == KeyKind.MLDSA && objectClass == CKO_PRIVATE_KEY) {
            throw new InvalidKeyException("Private ML-DSA keys can't be imported with this provider. Generate the key in the HSM");
        }
        try {
            return keys.create(Templates.forNewKey(objectClass, kind, attributes));
        } catch (AttributeException | InternalException e) {
            throw new InvalidKeyException("Cannot import the key: " + e.getMessage(), e);
        }
    }

    /** Imports a key of another provider, with further attributes. */
    public static HsmKey of(Keys keys, Key key, KeyAttributesMap further) throws InvalidKeyException {
        KeyKind kind = kindOf(key);
        long objectClass = kind.isSecret() ? CKO_SECRET_KEY : key instanceof PublicKey ? CKO_PUBLIC_KEY : CKO_PRIVATE_KEY;
        return of(keys, objectClass, kind, key.getEncoded(), further);
    }

    /** Imports a secret or private key of another provider, so that the HSM can wrap it. Returns null for all other keys. */
    public static HsmKey forWrapping(Keys keys, Key key) throws InvalidKeyException {
        if (key instanceof SecretKey && !(key instanceof JavaKey)) {
            // The wrapped bytes don't depend on the key's algorithm, which the HSM may not know.
            return of(keys, CKO_SECRET_KEY, KeyKind.GENERIC, key.getEncoded(), new KeyAttributesMap());
        }
        return key instanceof PrivateKey && !(key instanceof JavaKey) ? of(keys, key, new KeyAttributesMap()) : null;
    }

    /** Returns the key itself if it is in the HSM already. */
    public static Key translate(Keys keys, KeyKind kind, Key key) throws InvalidKeyException {
        if (key == null || kindOf(key) != kind) {
            throw new InvalidKeyException("This factory translates only keys of type " + kind.algorithm);
        }
        return keys.behind(key) != null ? key : JavaKey.of(of(keys, key, new KeyAttributesMap()));
    }

    /** Imports a key in its standard encoding: raw, X.509 or PKCS#8. */
    public static HsmKey of(Keys keys, long objectClass, KeyKind kind, byte[] encoded, KeyAttributesMap further) throws InvalidKeyException {
        if (encoded == null) {
            throw new InvalidKeyException("Cannot import the key, because its provider does not reveal it");
        }
        KeyAttributesMap attributes = new KeyAttributesMap();
        attributes.putAll(further);
        try {
            if (objectClass == CKO_PUBLIC_KEY) {
                addPublic(attributes, kind, encoded);
            } else {
                addSecret(attributes, kind, encoded);
            }
        } catch (InvalidKeySpecException | IllegalArgumentException e) {
            throw new InvalidKeyException("Cannot read the " + kind.algorithm + " key: " + e.getMessage(), e);
        }
        return of(keys, objectClass, kind, attributes);
    }

    private static KeyKind kindOf(Key key) throws InvalidKeyException {
        try {
            return KeyKind.named(key.getAlgorithm());
        } catch (NoSuchAlgorithmException e) {
            throw new InvalidKeyException(e.getMessage(), e);
        }
    }

    private static void addPublic(KeyAttributesMap attributes, KeyKind kind, byte[] info) throws InvalidKeySpecException {
        if (kind == KeyKind.EDDSA) {
            attributes.put(KeyAttribute.EC_POINT, info);
        } else if (kind == KeyKind.MLDSA) {
            attributes.put(KeyAttribute.MLDSA_ALGORITHM, KeyEncodings.mlDsaParameters(info));
            attributes.put(KeyAttribute.VALUE, KeyEncodings.publicValue(info));
        } else if (kind == KeyKind.EC) {
            ECPublicKey key = (ECPublicKey) Software.keyFactory("EC").generatePublic(new X509EncodedKeySpec(info));
            attributes.put(KeyAttribute.EC_PARAMS, key.getParams());
            attributes.put(KeyAttribute.EC_POINT, key.getW());
        } else {
            RSAPublicKey key = (RSAPublicKey) Software.keyFactory("RSA").generatePublic(new X509EncodedKeySpec(info));
            attributes.put(KeyAttribute.MODULUS, key.getModulus().toByteArray());
            attributes.put(KeyAttribute.PUBLIC_EXPONENT, key.getPublicExponent().toByteArray());
        }
    }

    private static void addSecret(KeyAttributesMap attributes, KeyKind kind, byte[] encoded) throws InvalidKeySpecException {
        if (kind != KeyKind.RSA && kind != KeyKind.EC) {
            attributes.put(KeyAttribute.VALUE, encoded);
            return;
        }
        PrivateKey key = Software.keyFactory(kind.algorithm).generatePrivate(new PKCS8EncodedKeySpec(encoded));
        if (key instanceof ECPrivateKey) {
            attributes.put(KeyAttribute.EC_PARAMS, ((ECPrivateKey) key).getParams());
            attributes.put(KeyAttribute.VALUE, ((ECPrivateKey) key).getS().toByteArray());
        } else if (key instanceof RSAPrivateCrtKey) {
            RSAPrivateCrtKey rsa = (RSAPrivateCrtKey) key;
            attributes.put(KeyAttribute.MODULUS, rsa.getModulus().toByteArray());
            attributes.put(KeyAttribute.PUBLIC_EXPONENT, rsa.getPublicExponent().toByteArray());
            attributes.put(KeyAttribute.PRIVATE_EXPONENT, rsa.getPrivateExponent().toByteArray());
            attributes.put(KeyAttribute.PRIME_P, rsa.getPrimeP().toByteArray());
            attributes.put(KeyAttribute.PRIME_Q, rsa.getPrimeQ().toByteArray());
            attributes.put(KeyAttribute.PRIME_EXPONENT_P, rsa.getPrimeExponentP().toByteArray());
            attributes.put(KeyAttribute.PRIME_EXPONENT_Q, rsa.getPrimeExponentQ().toByteArray());
            attributes.put(KeyAttribute.CRT_COEFFICIENT, rsa.getCrtCoefficient().toByteArray());
        } else {
            throw new InvalidKeySpecException("it does not have its primes");
        }
    }
}
