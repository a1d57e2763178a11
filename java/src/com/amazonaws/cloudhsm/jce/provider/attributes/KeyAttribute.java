package com.amazonaws.cloudhsm.jce.provider.attributes;

import static strongroom.jce.library.Pkcs11.*;

import com.amazonaws.cloudhsm.jce.jni.MldsaAlgorithm;
import com.amazonaws.cloudhsm.jce.jni.exception.AddAttributeException;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.util.Arrays;
import java.util.StringJoiner;

/** The attributes of keys, with the types that their values can have. Numbers in byte arrays are big-endian. */
public enum KeyAttribute {
    OBJECT_CLASS(CKA_CLASS, ObjectClassType.class),
    KEY_TYPE(CKA_KEY_TYPE, KeyType.class),
    LABEL(CKA_LABEL, String.class),
    ID(CKA_ID, byte[].class, String.class),
    TOKEN(CKA_TOKEN, Boolean.class),
    PRIVATE(CKA_PRIVATE, Boolean.class),
    LOCAL(CKA_LOCAL, Boolean.class),
    EXTRACTABLE(CKA_EXTRACTABLE, Boolean.class),
    WRAP_WITH_TRUSTED(CKA_WRAP_WITH_TRUSTED, Boolean.class),
    ENCRYPT(CKA_ENCRYPT, Boolean.class),
    DECRYPT(CKA_DECRYPT, Boolean.class),
    WRAP(CKA_WRAP, Boolean.class),
    UNWRAP(CKA_UNWRAP, Boolean.class),
    SIGN(CKA_SIGN, Boolean.class),
    VERIFY(CKA_VERIFY, Boolean.class),
    DERIVE(CKA_DERIVE, Boolean.class),
    /** The length of a secret key in bits. */
    SIZE(CKA_VALUE_LEN, Integer.class),
    VALUE(CKA_VALUE, byte[].class),
    MODULUS_BITS(CKA_MODULUS_BITS, Integer.class),
    MODULUS(CKA_MODULUS, byte[].class),
    PUBLIC_EXPONENT(CKA_PUBLIC_EXPONENT, byte[].class),
    PRIVATE_EXPONENT(CKA_PRIVATE_EXPONENT, byte[].class),
    PRIME_P(CKA_PRIME_1, byte[].class),
    PRIME_Q(CKA_PRIME_2, byte[].class),
    PRIME_EXPONENT_P(CKA_EXPONENT_1, byte[].class),
    PRIME_EXPONENT_Q(CKA_EXPONENT_2, byte[].class),
    CRT_COEFFICIENT(CKA_COEFFICIENT, byte[].class),
    EC_PARAMS(CKA_EC_PARAMS, byte[].class, ECParameterSpec.class),
    EC_POINT(CKA_EC_POINT, byte[].class, ECPoint.class),
    MLDSA_ALGORITHM(CKA_PARAMETER_SET, MldsaAlgorithm.class);

    private final long pkcs11Type;
    private final Class<?>[] valueTypes;

    KeyAttribute(long pkcs11Type, Class<?>... valueTypes) {
        this.pkcs11Type = pkcs11Type;
        this.valueTypes = valueTypes;
    }

    public long pkcs11Type() {
        return pkcs11Type;
    }

    void check(Object value) {
        if (Arrays.stream(valueTypes).noneMatch(type -> type.isInstance(value))) {
            StringJoiner expected = new StringJoiner(" or ");
            Arrays.stream(valueTypes).forEach(type -> expected.add(type.getSimpleName()));
            throw new AddAttributeException(this + " takes " + expected + ", not " + (value == null ? null : value.getClass().getSimpleName()), null);
        }
    }
}
