package strongroom.jce.services;

import static strongroom.jce.library.Pkcs11.*;

import com.amazonaws.cloudhsm.jce.jni.exception.AttributeException;
import com.amazonaws.cloudhsm.jce.jni.exception.InternalException;
import com.amazonaws.cloudhsm.jce.jni.exception.KeyUsageException;
import com.amazonaws.cloudhsm.jce.provider.AesCmacKdfFixedInputData;
import com.amazonaws.cloudhsm.jce.provider.AesCmacKdfParameterSpec;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMap;
import java.security.InvalidKeyException;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.KeySpec;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactorySpi;
import javax.crypto.spec.DESedeKeySpec;
import javax.crypto.spec.SecretKeySpec;
import strongroom.jce.encoding.Bytes;
import strongroom.jce.keys.HsmKey;
import strongroom.jce.keys.Imports;
import strongroom.jce.keys.JavaKey;
import strongroom.jce.keys.KeyKind;
import strongroom.jce.keys.Keys;
import strongroom.jce.keys.Templates;
import strongroom.jce.library.Mechanism;

/** Imports and derives secret keys. */
final class SecretFactory extends SecretKeyFactorySpi {
    private final Keys keys;
    private final KeyKind kind;

    SecretFactory(Keys keys, KeyKind kind) {
        this.keys = keys;
        this.kind = kind;
    }

    @Override
    protected SecretKey engineGenerateSecret(KeySpec spec) throws InvalidKeySpecException {
        try {
            return (SecretKey) JavaKey.of(create(spec));
        } catch (InvalidKeyException | AttributeException | InternalException | KeyUsageException e) {
            throw new InvalidKeySpecException(e.getMessage(), e);
        }
    }

    @Override
    protected KeySpec engineGetKeySpec(SecretKey key, Class<?> type) throws InvalidKeySpecException {
        if (type == null || !type.isAssignableFrom(SecretKeySpec.class)) {
            throw new InvalidKeySpecException("A secret key can be returned only as a SecretKeySpec");
        }
        HsmKey own = keys.behind(key);
        byte[] value = own == null || own.kind != kind ? null : key.getEncoded();
        if (value == null) {
            throw new InvalidKeySpecException("The key can't be extracted, or is not a " + kind.algorithm + " key of this provider");
        }
        KeySpec spec = new SecretKeySpec(value, key.getAlgorithm());
        Bytes.erase(value);
        return spec;
    }

    @Override
    protected SecretKey engineTranslateKey(SecretKey key) throws InvalidKeyException {
        return (SecretKey) Imports.translate(keys, kind, key);
    }

    private HsmKey create(KeySpec spec) throws InvalidKeyException {
        if (spec instanceof KeyAttributesMap) {
            return Imports.of(keys, CKO_SECRET_KEY, kind, (KeyAttributesMap) spec);
        }
        if (spec instanceof SecretKeySpec) {
            return Imports.of(keys, CKO_SECRET_KEY, kind, ((SecretKeySpec) spec).getEncoded(), new KeyAttributesMap());
        }
        if (spec instanceof DESedeKeySpec && kind == KeyKind.DESEDE) {
            return Imports.of(keys, CKO_SECRET_KEY, kind, ((DESedeKeySpec) spec).getKey(), new KeyAttributesMap());
        }
        if (!(spec instanceof AesCmacKdfParameterSpec)) {
            throw new InvalidKeyException("A secret key is made from a KeyAttributesMap, a SecretKeySpec or an AesCmacKdfParameterSpec");
        }
        AesCmacKdfParameterSpec derivation = (AesCmacKdfParameterSpec) spec;
        AesCmacKdfFixedInputData input = derivation.getFixedInputData();
        Mechanism mechanism = Mechanism.cmacKdf(input.getCounterWidth(), input.getPrefix(), input.getSuffix());
        return keys.usable(derivation.getBaseKey(), KeyKind.AES, CKO_SECRET_KEY)
                .derive(mechanism, Templates.forNewKey(CKO_SECRET_KEY, kind, derivation.getKeyAttributesMap()));
    }
}
