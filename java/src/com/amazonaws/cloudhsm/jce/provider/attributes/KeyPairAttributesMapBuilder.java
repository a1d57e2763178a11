package com.amazonaws.cloudhsm.jce.provider.attributes;

/** Builds a {@link KeyPairAttributesMap} with chained calls. */
public final class KeyPairAttributesMapBuilder {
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

    public KeyPairAttributesMap build() {
        return new KeyPairAttributesMap(ofPublic, ofPrivate);
    }
}
