package com.amazonaws.cloudhsm.jce.provider;

import java.math.BigInteger;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.interfaces.RSAPublicKey;
import strongroom.jce.keys.HsmKey;

/** A private RSA key in the HSM. Its secret parts are null unless it can be extracted. */
public final class CloudHsmRsaPrivateCrtKey extends CloudHsmKey implements RSAPrivateCrtKey {
    private static final long serialVersionUID = 1;

    public CloudHsmRsaPrivateCrtKey(HsmKey stored) {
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

    @Override
    public BigInteger getPrivateExponent() {
        return privatePart(key -> ((RSAPrivateCrtKey) key).getPrivateExponent());
    }

    @Override
    public BigInteger getPrimeP() {
        return privatePart(key -> ((RSAPrivateCrtKey) key).getPrimeP());
    }

    @Override
    public BigInteger getPrimeQ() {
        return privatePart(key -> ((RSAPrivateCrtKey) key).getPrimeQ());
    }

    @Override
    public BigInteger getPrimeExponentP() {
        return privatePart(key -> ((RSAPrivateCrtKey) key).getPrimeExponentP());
    }

    @Override
    public BigInteger getPrimeExponentQ() {
        return privatePart(key -> ((RSAPrivateCrtKey) key).getPrimeExponentQ());
    }

    @Override
    public BigInteger getCrtCoefficient() {
        return privatePart(key -> ((RSAPrivateCrtKey) key).getCrtCoefficient());
    }
}
