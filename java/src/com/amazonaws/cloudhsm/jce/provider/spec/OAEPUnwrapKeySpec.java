package com.amazonaws.cloudhsm.jce.provider.spec;

import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMap;
import javax.crypto.spec.OAEPParameterSpec;

/** The parameters for unwrapping with RSA-OAEP, and the attributes of the unwrapped key. */
public final class OAEPUnwrapKeySpec extends UnwrapKeySpec {
    public OAEPUnwrapKeySpec(OAEPParameterSpec parameters, KeyAttributesMap attributes) {
        super(parameters, attributes);
    }
}
