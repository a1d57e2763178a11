package com.amazonaws.cloudhsm.jce.provider.attributes;

/** Limits the attributes that a {@link KeyAttributesMap} accepts. */
public enum KeyAttributePermissiveProfile {
    /** Only attributes that an application can give to a new key. */
    KEY_CREATION
}
