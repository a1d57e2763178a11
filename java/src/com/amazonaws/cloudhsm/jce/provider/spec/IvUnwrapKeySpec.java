package com.amazonaws.cloudhsm.jce.provider.spec;

import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMap;
import javax.crypto.spec.IvParameterSpec;

/** The parameters for unwrapping with a cipher with an IV, and the attributes of the unwrapped key. */
public final class IvUnwrapKeySpec extends UnwrapKeySpec {
    public IvUnwrapKeySpec(IvParameterSpec parameters, KeyAttributesMap attributes) {
        super(parameters, attributes);
    }
}
