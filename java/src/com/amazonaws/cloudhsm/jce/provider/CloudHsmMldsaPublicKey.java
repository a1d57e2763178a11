package com.amazonaws.cloudhsm.jce.provider;

import java.security.PublicKey;
import strongroom.jce.keys.HsmKey;

/** A public ML-DSA key in the HSM. */
public final class CloudHsmMldsaPublicKey extends CloudHsmKey implements PublicKey {
    private static final long serialVersionUID = 1;

    public CloudHsmMldsaPublicKey(HsmKey stored) {
        super(stored, stored.kind.algorithm);
    }
}
