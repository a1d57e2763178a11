package com.amazonaws.cloudhsm.jce.provider;

import strongroom.jce.keys.HsmKey;
import strongroom.jce.keys.JavaKey;

/** A key in the HSM. */
public abstract class CloudHsmKey extends JavaKey {
    private static final long serialVersionUID = 1;

    CloudHsmKey(HsmKey stored, String algorithm) {
        super(stored, algorithm);
    }
}
