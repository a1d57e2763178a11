package com.amazonaws.cloudhsm.jce.provider;

import java.security.PrivateKey;
import strongroom.jce.keys.HsmKey;

/** A private Ed25519 key in the HSM. */
public final class CloudHsmEdDSAPrivateKey extends CloudHsmKey implements PrivateKey {
    private static final long serialVersionUID = 1;

    public CloudHsmEdDSAPrivateKey(HsmKey stored) {
        super(stored, stored.kind.algorithm);
    }
}
