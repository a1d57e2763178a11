package com.amazonaws.cloudhsm.jce.provider;

import java.security.interfaces.ECPublicKey;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import strongroom.jce.keys.HsmKey;

/** A public EC key in the HSM. */
public final class CloudHsmEcPublicKey extends CloudHsmKey implements ECPublicKey {
    private static final long serialVersionUID = 1;

    public CloudHsmEcPublicKey(HsmKey stored) {
        super(stored, stored.kind.algorithm);
    }

    @Override
    public ECPoint getW() {
        return ((ECPublicKey) publicPart()).getW();
    }

    @Override
    public ECParameterSpec getParams() {
        return ((ECPublicKey) publicPart()).getParams();
    }
}
