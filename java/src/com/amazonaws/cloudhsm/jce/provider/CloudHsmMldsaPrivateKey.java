package com.amazonaws.cloudhsm.jce.provider;

import java.security.PrivateKey;
import strongroom.jce.keys.HsmKey;

/** A private ML-DSA key in the HSM. */
public final class CloudHsmMldsaPrivateKey extends CloudHsmKey implements PrivateKey {
    private static final long serialVersionUID = 1;

    public CloudHsmMldsaPrivateKey(HsmKey stored) {
        super(stored, stored.kind.algorithm);
    }
}
