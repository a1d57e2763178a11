package com.amazonaws.cloudhsm.jce.provider;

import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMap;
import java.security.spec.KeySpec;
import java.util.Objects;
import javax.crypto.SecretKey;

/** Makes a SecretKeyFactory derive a key from an AES key, by SP 800-108 with AES-CMAC. */
public final class AesCmacKdfParameterSpec implements KeySpec {
    private final KeyAttributesMap keyAttributesMap;
    private final AesCmacKdfFixedInputData fixedInputData;
    private final SecretKey baseKey;

    public AesCmacKdfParameterSpec(KeyAttributesMap keyAttributesMap, AesCmacKdfFixedInputData fixedInputData, SecretKey baseKey) {
        this.keyAttributesMap = Objects.requireNonNull(keyAttributesMap);
        this.fixedInputData = Objects.requireNonNull(fixedInputData);
        this.baseKey = Objects.requireNonNull(baseKey);
    }

    public KeyAttributesMap getKeyAttributesMap() {
        return keyAttributesMap;
    }

    public AesCmacKdfFixedInputData getFixedInputData() {
        return fixedInputData;
    }

    public SecretKey getBaseKey() {
        return baseKey;
    }
}
