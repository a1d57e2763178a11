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
        // If a program names no provider, as in TLS, Java takes the first one whose initSign accepts the key. Up to Java 17,
        // SunEC accepts every ECPrivateKey, and fails when it signs. This is the only method that its initSign calls.
        StackTraceElement[] callers = new Throwable().getStackTrace();
        if (callers.length > 1 && callers[1].getClassName().equals("sun.security.ec.ECDSASignature") && getFormat() == null) {
            throw new UnsupportedOperationException("SunEC can't sign with a key in the HSM. Use the provider CloudHSM");
        }
        return ((ECPublicKey) publicPart()).getParams();
    }
}
