package strongroom.jce.encoding;

import com.amazonaws.cloudhsm.jce.jni.exception.InternalException;
import com.amazonaws.cloudhsm.jce.provider.CloudHsmProvider;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.InvalidParameterSpecException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import strongroom.jce.library.Hash;

/** Finds algorithms that need no HSM in the other installed providers, whatever the position of this one. */
public final class Software {
    private static final Map<String, Provider> PROVIDERS = new ConcurrentHashMap<>();

    private interface Engine<T> {
        T getInstance(String algorithm, Provider provider) throws GeneralSecurityException;
    }

    private Software() {}

    public static MessageDigest digest(Hash hash) {
        return get("MessageDigest", hash.standardName, MessageDigest::getInstance);
    }

    public static KeyFactory keyFactory(String algorithm) {
        return get("KeyFactory", algorithm, KeyFactory::getInstance);
    }

    public static KeyStore pkcs12() {
        return get("KeyStore", "PKCS12", KeyStore::getInstance);
    }

    public static AlgorithmParameters parameters(String algorithm, AlgorithmParameterSpec spec) {
        AlgorithmParameters parameters = get("AlgorithmParameters", algorithm, AlgorithmParameters::getInstance);
        try {
            parameters.init(spec);
        } catch (InvalidParameterSpecException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        return parameters;
    }

    private static <T> T get(String type, String algorithm, Engine<T> engine) {
        String name = type + "." + algorithm;
        try {
            Provider provider = PROVIDERS.get(name);
            if (provider == null) {
                provider = Arrays.stream(Security.getProviders())
                        .filter(one -> !(one instanceof CloudHsmProvider) && one.getService(type, algorithm) != null)
                        // The JDK's providers are preferred, because Bouncy Castle treats PKCS#12 files and curves differently.
                        .min(Comparator.comparing(one -> !one.getName().regionMatches(true, 0, "Sun", 0, 3)))
                        .orElseThrow(NoSuchAlgorithmException::new);
                PROVIDERS.put(name, provider);
            }
            return engine.getInstance(algorithm, provider);
        } catch (GeneralSecurityException e) {
            throw new InternalException("No other installed provider has " + name + ". Install the JDK's providers", e);
        }
    }
}
