package com.amazonaws.cloudhsm.jce.provider;

/** The switches of a cluster that is configured in code. */
public enum OptionalParameters {
    /** Accepted for compatibility. The HSM checks a key at every use. */
    VALIDATE_KEY_AT_INIT,
    /** Accepted for compatibility. A key is always available. */
    KEY_AVAILABILITY_CHECK,
    /** Lets getEncoded() return extractable private and secret keys. */
    CLEAR_KEY_EXTRACTION_IN_SOFTWARE,
    /** Only in Strongroom: connections to an HSM on this machine move from TLS to a Unix socket. On by default. */
    LOCAL_SOCKET
}
