package com.amazonaws.cloudhsm.jce.provider;

import java.math.BigInteger;
import java.security.interfaces.RSAPublicKey;
import strongroom.jce.keys.HsmKey;

/** A public RSA key in the HSM. */
public final class CloudHsmRsaPublicKey extends CloudHsmKey implements RSAPublicKey {
    private static final long serialVersionUID = 1;

    public CloudHsmRsaPublicKey(HsmKey stored) {
        super(stored, stored.kind.algorithm);
    }

    @Override
    public BigInteger getModulus() {
        return ((RSAPublicKey) publicPart()).getModulus();
    }

    @Override
    public BigInteger getPublicExponent() {
        return ((RSAPublicKey) publicPart()).getPublicExponent();
    }
}
