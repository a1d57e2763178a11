package com.amazonaws.cloudhsm.jce.provider.spec;

import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMap;
import java.security.spec.AlgorithmParameterSpec;
import java.util.Objects;
import strongroom.jce.encoding.Bytes;

/** The shared information of ANSI X9.63, which can be null, and the attributes of the derived key. */
public final class EcdhWithX963KdfParamSpec implements AlgorithmParameterSpec {
    private final byte[] sharedInfo;
    private final KeyAttributesMap keyAttributesMap;

    public EcdhWithX963KdfParamSpec(byte[] sharedInfo, KeyAttributesMap keyAttributesMap) {
        this.sharedInfo = sharedInfo == null ? Bytes.EMPTY : sharedInfo.clone();
        this.keyAttributesMap = Objects.requireNonNull(keyAttributesMap);
    }

    public byte[] getSharedInfo() {
        return sharedInfo.clone();
    }

    public KeyAttributesMap getKeyAttributesMap() {
        return keyAttributesMap;
    }
}
