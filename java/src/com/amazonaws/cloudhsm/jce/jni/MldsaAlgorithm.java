package com.amazonaws.cloudhsm.jce.jni;

/** The parameter sets of FIPS 204, in the order of their numbers in PKCS#11. */
public enum MldsaAlgorithm {
    MlDsa44,
    MlDsa65,
    MlDsa87
}
