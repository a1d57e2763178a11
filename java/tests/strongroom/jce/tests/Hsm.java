package strongroom.jce.tests;

import static strongroom.jce.tests.Checks.bytes;
import static strongroom.jce.tests.Checks.check;

import com.amazonaws.cloudhsm.jce.provider.CloudHsmCluster;
import com.amazonaws.cloudhsm.jce.provider.CloudHsmLoggingConfig;
import com.amazonaws.cloudhsm.jce.provider.CloudHsmProvider;
import com.amazonaws.cloudhsm.jce.provider.CloudHsmProviderConfig;
import com.amazonaws.cloudhsm.jce.provider.KeyStoreWithAttributes;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttribute;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMap;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMapBuilder;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyPairAttributesMapBuilder;
import java.nio.file.Paths;
import java.security.Key;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.PublicKey;
import java.security.Security;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import javax.crypto.KeyGenerator;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.PasswordCallback;

/** The provider that most tests share, with a user of its own. It is installed last, and logged in by system properties. */
final class Hsm {
    static final String NAME = CloudHsmProvider.PROVIDER_NAME;
    static final String PASSWORD = "java-password-1";
    static final Deployment FIRST = new Deployment("STRONGROOM_JCE_FIRST");
    static final Deployment SECOND = new Deployment("STRONGROOM_JCE_SECOND");
    static final String CONFIGURATION = Paths.get("cloudhsm-jce.cfg").toAbsolutePath().toString();

    static String user;
    static KeyPair rsa;

    private Hsm() {}

    static void prepare() throws Exception {
        user = FIRST.createUser(PASSWORD);
        FIRST.shell(
                "configure-jce --config-file \"$1\" -a $2 --hsm-ca-cert \"$3\" --disable-key-availability-check --disable-validate-key-at-init"
                        + " --default-retry-mode standard --log-file \"$PWD/jce.log\" --log-level info --log-rotation daily",
                CONFIGURATION, FIRST.address(), FIRST.caFile());
        Security.addProvider(implicit(CONFIGURATION, PASSWORD));
        rsa = pair("RSA", attributes(KeyAttribute.MODULUS_BITS, 2048, KeyAttribute.PUBLIC_EXPONENT, new byte[] {1, 0, 1}), attributes());
    }

    static CloudHsmProvider implicit(String configuration, String password) throws Exception {
        System.setProperty("strongroom.jce.config", configuration);
        System.setProperty("HSM_USER", user);
        System.setProperty("HSM_PASSWORD", password);
        try {
            return new CloudHsmProvider();
        } finally {
            System.clearProperty("HSM_USER");
            System.clearProperty("HSM_PASSWORD");
        }
    }

    static CloudHsmProvider provider(CloudHsmCluster.CloudHsmClusterBuilder cluster) throws Exception {
        CloudHsmLoggingConfig log = CloudHsmLoggingConfig.builder().withLogFile("code.log").withLogInterval("daily").withLogType("file").withLogLevel("info").build();
        return new CloudHsmProvider(CloudHsmProviderConfig.builder().withCluster(cluster.build()).withCloudHsmLogging(log).build());
    }

    /** Answers PasswordCallback, and ignores others. */
    static CallbackHandler pin(String name, String password) {
        return callbacks -> Arrays.stream(callbacks)
                .filter(PasswordCallback.class::isInstance)
                .forEach(callback -> ((PasswordCallback) callback).setPassword((name + ":" + password).toCharArray()));
    }

    /** Takes attributes and values in turn. */
    static KeyAttributesMap attributes(Object... pairs) {
        KeyAttributesMapBuilder builder = new KeyAttributesMapBuilder();
        for (int i = 0; i < pairs.length; i += 2) {
            builder.put((KeyAttribute) pairs[i], pairs[i + 1]);
        }
        return builder.build();
    }

    static SecretKey secret(String algorithm, Object... attributes) throws Exception {
        return secret(Security.getProvider(NAME), algorithm, attributes);
    }

    static SecretKey secret(Provider provider, String algorithm, Object... attributes) throws Exception {
        KeyGenerator generator = KeyGenerator.getInstance(algorithm, provider);
        generator.init(attributes(attributes));
        return generator.generateKey();
    }

    static SecretKey imported(String algorithm, byte[] value, Object... attributes) throws Exception {
        KeyAttributesMap spec = attributes(attributes);
        spec.put(KeyAttribute.VALUE, value);
        return SecretKeyFactory.getInstance(algorithm, NAME).generateSecret(spec);
    }

    static KeyPair pair(String algorithm, KeyAttributesMap ofPublic, KeyAttributesMap ofPrivate) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm, NAME);
        generator.initialize(new KeyPairAttributesMapBuilder().withPublic(ofPublic).withPrivate(ofPrivate).build());
        return generator.generateKeyPair();
    }

    static KeyPair ec(byte[] curve, Object... ofPrivate) throws Exception {
        return pair("EC", attributes(KeyAttribute.EC_PARAMS, curve), attributes(ofPrivate));
    }

    static KeyStoreWithAttributes store(Provider provider) throws Exception {
        KeyStoreWithAttributes store = KeyStoreWithAttributes.getInstance(CloudHsmProvider.CLOUDHSM_KEYSTORE_TYPE, provider);
        store.load(null, null);
        return store;
    }

    static KeyStoreWithAttributes store() throws Exception {
        return store(Security.getProvider(NAME));
    }

    /** Returns the same public key as an object of the JDK. */
    static PublicKey inSoftware(PublicKey key) throws Exception {
        return KeyFactory.getInstance(key.getAlgorithm()).generatePublic(new X509EncodedKeySpec(key.getEncoded()));
    }

    static byte[] mac(String algorithm, Key key) throws Exception {
        Mac mac = Mac.getInstance(algorithm);
        mac.init(key);
        return mac.doFinal(bytes(100));
    }

    static byte[] sign(Signature signature, PrivateKey key, byte[] message) throws Exception {
        signature.initSign(key);
        signature.update(message);
        return signature.sign();
    }

    static boolean verify(Signature verifier, PublicKey key, byte[] message, byte[] signature) throws Exception {
        verifier.initVerify(key);
        verifier.update(message);
        return verifier.verify(signature);
    }

    /** Checks that the private key, which is in the HSM, belongs to the public one. Java chooses the providers. */
    static void checkPair(String algorithm, PrivateKey key, PublicKey publicKey) throws Exception {
        Signature signer = Signature.getInstance(algorithm);
        byte[] signature = sign(signer, key, bytes(50));
        check(signer.getProvider() instanceof CloudHsmProvider, "a signature by the HSM");
        check(verify(Signature.getInstance(algorithm), inSoftware(publicKey), bytes(50), signature), "a valid signature");
    }
}
