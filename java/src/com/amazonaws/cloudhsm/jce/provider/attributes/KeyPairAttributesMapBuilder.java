package com.amazonaws.cloudhsm.jce.provider.attributes;

import com.amazonaws.cloudhsm.jce.jni.exception.AddAttributeException;

/** Builds a {@link KeyPairAttributesMap} with chained calls. A single attribute overrides the same attribute in a map. */
public final class KeyPairAttributesMapBuilder {
    private final KeyPairAttributesMap single = new KeyPairAttributesMap();
    private KeyAttributesMap ofPublic = new KeyAttributesMap();
    private KeyAttributesMap ofPrivate = new KeyAttributesMap();

    public KeyPairAttributesMapBuilder withPublic(KeyAttributesMap attributes) {
        ofPublic = attributes;
        return this;
    }

    public KeyPairAttributesMapBuilder withPrivate(KeyAttributesMap attributes) {
        ofPrivate = attributes;
        return this;
    }

    public KeyPairAttributesMapBuilder withPublic(KeyAttribute attribute, Object value) throws AddAttributeException {
        single.putPublic(attribute, value);
        return this;
    }

    public KeyPairAttributesMapBuilder withPrivate(KeyAttribute attribute, Object value) throws AddAttributeException {
        single.putPrivate(attribute, value);
        return this;
    }

    public KeyPairAttributesMap build() {
        KeyPairAttributesMap all = new KeyPairAttributesMap(ofPublic, ofPrivate);
        all.putAll(single);
        return all;
    }
}
