package com.amazonaws.cloudhsm.jce.provider;

import java.math.BigInteger;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECParameterSpec;
import strongroom.jce.keys.HsmKey;

/** A private EC key in the HSM. Its secret is null unless it can be extracted. */
public final class CloudHsmEcPrivateKey extends CloudHsmKey implements ECPrivateKey {
    private static final long serialVersionUID = 1;

    public CloudHsmEcPrivateKey(HsmKey stored) {
        super(stored, stored.kind.algorithm);
    }

    @Override
    public BigInteger getS() {
        return privatePart(key -> ((ECPrivateKey) key).getS());
    }

    @Override
    public ECParameterSpec getParams() {
        return ((ECPublicKey) publicPart()).getParams();
    }

    /**
     * If a program names no provider, as in TLS, Java takes the first one whose initSign accepts the key. SunEC accepts
     * every ECPrivateKey whose algorithm is EC, and fails only when it signs. So SunEC gets another name, and declines.
     */
    @Override
    public String getAlgorithm() {
        StackTraceElement[] callers = new Throwable().getStackTrace();
        boolean isSunEc = callers.length > 1 && callers[1].getClassName().equals("sun.security.ec.ECKeyFactory");
        return isSunEc && getFormat() == null ? "EC in the HSM" : super.getAlgorithm();
    }
}
