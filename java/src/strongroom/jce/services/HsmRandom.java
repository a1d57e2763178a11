package strongroom.jce.services;

import com.amazonaws.cloudhsm.jce.provider.CloudHsmProvider;
import java.io.InvalidObjectException;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.SecureRandomSpi;
import java.security.Security;
import strongroom.jce.encoding.Bytes;
import strongroom.jce.library.Bridge;
import strongroom.jce.library.Connection;

/** Random bytes from the HSM. */
final class HsmRandom extends SecureRandomSpi {
    static final String ALGORITHM = "AES-CTR-DRBG";

    private static final long serialVersionUID = 1;

    private final transient Connection connection;
    private final String providerName;

    HsmRandom(String providerName, Connection connection) {
        this.providerName = providerName;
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

    /** A connection can't be serialized, so the copy uses the installed provider of the same name. */
    private Object readResolve() throws InvalidObjectException {
        Provider provider = Security.getProvider(providerName);
        if (!(provider instanceof CloudHsmProvider)) {
            throw new InvalidObjectException("This SecureRandom needs the provider " + providerName + ". Install it with Security.addProvider()");
        }
        try {
            return provider.getService("SecureRandom", ALGORITHM).newInstance(null);
        } catch (NoSuchAlgorithmException e) {
            throw new InvalidObjectException(e.getMessage());
        }
    }
}
