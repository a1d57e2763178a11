package strongroom.jce.services;

import java.security.SecureRandomSpi;
import strongroom.jce.encoding.Bytes;
import strongroom.jce.library.Bridge;
import strongroom.jce.library.Connection;

/** Random bytes from the HSM. */
final class HsmRandom extends SecureRandomSpi {
    private static final long serialVersionUID = 1;

    private final transient Connection connection;

    HsmRandom(Connection connection) {
        this.connection = connection;
    }

    /** Has no effect. A seed may only add to the state, and the HSM seeds itself. */
    @Override
    protected void engineSetSeed(byte[] seed) {}

    @Override
    protected void engineNextBytes(byte[] bytes) {
        byte[] random = engineGenerateSeed(bytes.length);
        System.arraycopy(random, 0, bytes, 0, bytes.length);
        Bytes.erase(random);
    }

    @Override
    protected byte[] engineGenerateSeed(int size) {
        if (size < 0) {
            throw new IllegalArgumentException("The number of bytes is negative");
        }
        return connection.call((library, session) -> Bridge.random(library, session, size));
    }
}
