package com.amazonaws.cloudhsm.jce.provider;

import strongroom.jce.encoding.Bytes;

/** The input of SP 800-108 in counter mode: prefix, counter, suffix. The width counts bits. Either array can be null. */
public final class AesCmacKdfFixedInputData {
    private final int counterWidth;
    private final byte[] prefix;
    private final byte[] suffix;

    public AesCmacKdfFixedInputData(int counterWidth, byte[] prefix, byte[] suffix) {
        this.counterWidth = counterWidth;
        this.prefix = prefix == null ? Bytes.EMPTY : prefix.clone();
        this.suffix = suffix == null ? Bytes.EMPTY : suffix.clone();
    }

    public int getCounterWidth() {
        return counterWidth;
    }

    public byte[] getPrefix() {
        return prefix.clone();
    }

    public byte[] getSuffix() {
        return suffix.clone();
    }
}
