package com.amazonaws.cloudhsm.jce.provider.attributes;

import strongroom.jce.encoding.Bytes;

/** Values of {@link KeyAttribute#EC_PARAMS}: the identifiers of curves in DER. */
public final class EcParams {
    /** P-224. */
    public static final byte[] EC_CURVE_SECP224 = Bytes.fromHex("06052b81040021");
    /** P-256. */
    public static final byte[] EC_CURVE_PRIME256 = Bytes.fromHex("06082a8648ce3d030107");
    /** secp256k1. */
    public static final byte[] EC_CURVE_SECP256 = Bytes.fromHex("06052b8104000a");
    /** P-384. */
    public static final byte[] EC_CURVE_PRIME384 = Bytes.fromHex("06052b81040022");
    /** P-521. */
    public static final byte[] EC_CURVE_SECP521 = Bytes.fromHex("06052b81040023");
    public static final byte[] EC_CURVE_ED25519 = Bytes.fromHex("06032b6570");

    private EcParams() {}
}
