package com.amazonaws.cloudhsm.jce.provider;

import javax.crypto.SecretKey;
import strongroom.jce.keys.HsmKey;

/** An AES, DESede or generic secret key in the HSM. */
public final class CloudHsmSecretKey extends CloudHsmKey implements SecretKey {
    private static final long serialVersionUID = 1;

    public CloudHsmSecretKey(HsmKey stored, String algorithm) {
        super(stored, algorithm);
    }
}
