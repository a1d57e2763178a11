package com.amazonaws.cloudhsm.jce.provider.attributes;

import com.amazonaws.cloudhsm.jce.jni.exception.AddAttributeException;
import java.security.spec.AlgorithmParameterSpec;

/** The attributes of both keys of a new pair. */
public final class KeyPairAttributesMap implements AlgorithmParameterSpec {
    private final KeyAttributesMap ofPublic = new KeyAttributesMap();
    private final KeyAttributesMap ofPrivate = new KeyAttributesMap();

    public KeyPairAttributesMap() {}

    public KeyPairAttributesMap(KeyAttributesMap ofPublic, KeyAttributesMap ofPrivate) {
        this.ofPublic.putAll(ofPublic);
        this.ofPrivate.putAll(ofPrivate);
    }

    public KeyAttributesMap getPublic() {
        return ofPublic;
    }

    public KeyAttributesMap getPrivate() {
        return ofPrivate;
    }

    /** Returns the previous value. */
    public Object putPublic(KeyAttribute attribute, Object value) throws AddAttributeException {
        return ofPublic.put(attribute, value);
    }

    /** Returns the previous value. */
    public Object putPrivate(KeyAttribute attribute, Object value) throws AddAttributeException {
        return ofPrivate.put(attribute, value);
    }

    public void putAll(KeyPairAttributesMap other) throws AddAttributeException {
        ofPublic.putAll(other.ofPublic);
        ofPrivate.putAll(other.ofPrivate);
    }
}
