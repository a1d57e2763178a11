package strongroom.jce.services;

import static strongroom.jce.library.Pkcs11.*;

import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMap;
import java.security.InvalidKeyException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.KeyFactorySpi;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.KeySpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import strongroom.jce.encoding.Bytes;
import strongroom.jce.encoding.Software;
import strongroom.jce.keys.HsmKey;
import strongroom.jce.keys.Imports;
import strongroom.jce.keys.JavaKey;
import strongroom.jce.keys.KeyKind;
import strongroom.jce.keys.Keys;

/** Imports public and private keys, and returns what may be read of them. */
final class PairFactory extends KeyFactorySpi {
    private final Keys keys;
    private final KeyKind kind;

    PairFactory(Keys keys, KeyKind kind) {
        this.keys = keys;
        this.kind = kind;
    }

    @Override
    protected PublicKey engineGeneratePublic(KeySpec spec) throws InvalidKeySpecException {
        return (PublicKey) importKey(CKO_PUBLIC_KEY, spec);
    }

    @Override
    protected PrivateKey engineGeneratePrivate(KeySpec spec) throws InvalidKeySpecException {
        return (PrivateKey) importKey(CKO_PRIVATE_KEY, spec);
    }

    @Override
    protected <T extends KeySpec> T engineGetKeySpec(Key key, Class<T> type) throws InvalidKeySpecException {
        HsmKey own = keys.behind(key);
        byte[] encoded = own == null || own.kind != kind ? null : key.getEncoded();
        if (encoded == null) {
            throw new InvalidKeySpecException("The key can't be extracted, or is not a " + kind.algorithm + " key of this provider");
        }
        boolean isPublic = key instanceof PublicKey;
        KeySpec spec = isPublic ? new X509EncodedKeySpec(encoded) : new PKCS8EncodedKeySpec(encoded);
        Bytes.erase(encoded);
        if (type.isInstance(spec)) {
            return type.cast(spec);
        }
        KeyFactory factory = software(type);
        return factory.getKeySpec(isPublic ? factory.generatePublic(spec) : factory.generatePrivate(spec), type);
    }

    @Override
    protected Key engineTranslateKey(Key key) throws InvalidKeyException {
        return Imports.translate(keys, kind, key);
    }

    private Key importKey(long objectClass, KeySpec spec) throws InvalidKeySpecException {
        try {
            return JavaKey.of(spec instanceof KeyAttributesMap
                    ? Imports.of(keys, objectClass, kind, (KeyAttributesMap) spec)
                    : Imports.of(keys, objectClass, kind, encode(objectClass == CKO_PUBLIC_KEY, spec), new KeyAttributesMap()));
        } catch (InvalidKeyException e) {
            throw new InvalidKeySpecException(e.getMessage(), e);
        }
    }

    private byte[] encode(boolean isPublic, KeySpec spec) throws InvalidKeySpecException {
        if (isPublic && spec instanceof X509EncodedKeySpec) {
            return ((X509EncodedKeySpec) spec).getEncoded();
        }
        if (!isPublic && spec instanceof PKCS8EncodedKeySpec) {
            return ((PKCS8EncodedKeySpec) spec).getEncoded();
        }
        KeyFactory factory = software(spec == null ? null : spec.getClass());
        return (isPublic ? factory.generatePublic(spec) : factory.generatePrivate(spec)).getEncoded();
    }

    private KeyFactory software(Class<?> specType) throws InvalidKeySpecException {
        if (specType == null || kind != KeyKind.RSA && kind != KeyKind.EC) {
            throw new InvalidKeySpecException(specType + " is not supported for " + kind.algorithm + " keys");
        }
        return Software.keyFactory(kind.algorithm);
    }
}
