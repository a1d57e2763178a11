package com.amazonaws.cloudhsm.jce.provider.spec;

import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMap;
import javax.crypto.spec.GCMParameterSpec;

/** The parameters for unwrapping with AES-GCM, and the attributes of the unwrapped key. */
public final class GCMUnwrapKeySpec extends UnwrapKeySpec {
    public GCMUnwrapKeySpec(GCMParameterSpec parameters, KeyAttributesMap attributes) {
        super(parameters, attributes);
    }
}
