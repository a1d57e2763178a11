package com.amazonaws.cloudhsm.jce.provider.attributes;

import com.amazonaws.cloudhsm.jce.jni.exception.AddAttributeException;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.KeySpec;
import java.util.EnumMap;
import java.util.Map;

/** The attributes of a key that is generated, imported, derived, unwrapped or searched for. Arrays are not copied. */
public final class KeyAttributesMap implements AlgorithmParameterSpec, KeySpec {
    private final Map<KeyAttribute, Object> values = new EnumMap<>(KeyAttribute.class);
    private final KeyAttributePermissiveProfile profile;

    public KeyAttributesMap() {
        this(null);
    }

    public KeyAttributesMap(KeyAttributePermissiveProfile profile) {
        this.profile = profile;
    }

    /** Returns null if the map does not have the attribute. */
    public Object get(KeyAttribute attribute) {
        return values.get(attribute);
    }

    /** Returns the previous value. */
    public Object put(KeyAttribute attribute, Object value) throws AddAttributeException {
        attribute.check(value);
        if (profile == KeyAttributePermissiveProfile.KEY_CREATION && attribute == KeyAttribute.LOCAL) {
            throw new AddAttributeException("LOCAL can't be given to a new key, because the HSM sets it", null);
        }
        return values.put(attribute, value);
    }

    public void putAll(KeyAttributesMap other) throws AddAttributeException {
        other.values.forEach(this::put);
    }

    public Object remove(KeyAttribute attribute) {
        return values.remove(attribute);
    }

    public boolean containsKey(KeyAttribute attribute) {
        return values.containsKey(attribute);
    }

    /** Lists only the names, because values can be parts of a key. */
    @Override
    public String toString() {
        return "KeyAttributesMap" + values.keySet();
    }
}
