package com.amazonaws.cloudhsm.jce.provider;

import java.security.PublicKey;
import strongroom.jce.keys.HsmKey;

/** A public Ed25519 key in the HSM. */
public final class CloudHsmEdDSAPublicKey extends CloudHsmKey implements PublicKey {
    private static final long serialVersionUID = 1;

    public CloudHsmEdDSAPublicKey(HsmKey stored) {
        super(stored, stored.kind.algorithm);
    }
}
