package strongroom.jce.tests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static strongroom.jce.tests.Checks.bytes;
import static strongroom.jce.tests.Checks.check;
import static strongroom.jce.tests.Checks.refused;
import static strongroom.jce.tests.Checks.same;

import com.amazonaws.cloudhsm.jce.provider.CloudHsmKey;
import com.amazonaws.cloudhsm.jce.provider.CloudHsmProvider;
import com.amazonaws.cloudhsm.jce.provider.KeyStoreWithAttributes;
import com.amazonaws.cloudhsm.jce.provider.attributes.EcParams;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttribute;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMap;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyReferenceSpec;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyType;
import com.amazonaws.cloudhsm.jce.provider.attributes.ObjectClassType;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.PublicKey;
import java.security.Signature;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Arrays;
import java.util.Collections;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/** The key store of type CloudHSM, and TLS with its keys. */
final class KeyStoreTests {
    private static final char[] PASSWORD = "changeit".toCharArray();

    private KeyStoreTests() {}

    public static void A_plain_file_keeps_aliases_that_look_hexadecimal() throws Exception {
        Certificate certificate = certify(Hsm.rsa.getPublic())[0];
        for (String alias : "ca cafe 01 10 ec beef root dead deaf 2024 2030 20242025 23".split(" ")) {
            KeyStore plain = KeyStore.getInstance("PKCS12");
            plain.load(null, null);
            plain.setCertificateEntry(alias, certificate);
            KeyStore store = Hsm.store();
            store.load(new ByteArrayInputStream(save(plain)), PASSWORD);
            same(certificate, store.getCertificate(alias));
            same(alias, store.getCertificateAlias(certificate));
        }
    }

    public static void Store_makes_a_session_key_persistent() throws Exception {
        KeyPair pair = Hsm.ec(EcParams.EC_CURVE_PRIME256, KeyAttribute.LABEL, "Caf\u00e9:Private");
        Certificate[] chain = certify(pair.getPublic());
        KeyStore store = Hsm.store();
        store.setEntry("Caf\u00e9:Private", new KeyStore.PrivateKeyEntry(pair.getPrivate(), chain), new KeyStore.PasswordProtection(PASSWORD));
        store.setCertificateEntry("Trusted", certify(Hsm.rsa.getPublic())[0]);
        CloudHsmProvider other = Hsm.provider(Hsm.FIRST.cluster("other"));
        other.login(null, Hsm.pin(Hsm.user, Hsm.PASSWORD));
        check(!Hsm.store(other).containsAlias("Caf\u00e9:Private"), "a session key before store()");
        byte[] file = save(store);
        Hsm.checkPair("SHA256withECDSA", pair.getPrivate(), pair.getPublic());

        KeyStore loaded = KeyStore.getInstance("CLOUDHSM", other);
        loaded.load(new ByteArrayInputStream(file), PASSWORD);
        KeyStore.PrivateKeyEntry entry = (KeyStore.PrivateKeyEntry) loaded.getEntry("Caf\u00e9:Private", new KeyStore.PasswordProtection(PASSWORD));
        same(chain, entry.getCertificateChain());
        byte[] signature = Hsm.sign(Signature.getInstance("SHA256withECDSA", other), entry.getPrivateKey(), bytes(9));
        check(Hsm.verify(Signature.getInstance("SHA256withECDSA"), chain[0].getPublicKey(), bytes(9), signature), "the stored key");
        check(Collections.list(loaded.aliases()).containsAll(Arrays.asList("Caf\u00e9:Private", "Trusted")), "both aliases");
        // Tomcat takes the first key entry if no alias is configured.
        Hsm.secret("AES", KeyAttribute.LABEL, "A key without a certificate");
        check(loaded.getCertificate(loaded.aliases().nextElement()) != null, "an entry with a certificate first");
        same("Caf\u00e9:Private", loaded.getCertificateAlias(chain[0]));
        refused(KeyStoreException.class, "destroy()", () -> loaded.deleteEntry("Caf\u00e9:Private"));
        loaded.deleteEntry("Trusted");
        same(1, loaded.size());
        KeyStore plain = KeyStore.getInstance("PKCS12");
        plain.load(new ByteArrayInputStream(file), PASSWORD);
        check(plain.isCertificateEntry("54727573746564"), "aliases in hexadecimal");
        refused(IOException.class, "password", () -> loaded.load(new ByteArrayInputStream(file), "wrong".toCharArray()));
    }

    public static void An_alias_is_not_given_to_a_second_key() throws Exception {
        KeyStore store = Hsm.store();
        store.setKeyEntry("taken", new SecretKeySpec(bytes(16), "AES"), null, null);
        same(Hsm.mac("AESCMAC", Hsm.imported("AES", bytes(16))), Hsm.mac("AESCMAC", store.getKey("taken", null)));
        refused(KeyStoreException.class, "exists", () -> store.setKeyEntry("taken", Hsm.secret("AES"), null, null));
        refused(KeyStoreException.class, "exists", () -> store.setCertificateEntry("taken", certify(Hsm.rsa.getPublic())[0]));
        refused(KeyStoreException.class, "label taken", () -> store.setKeyEntry("another", store.getKey("taken", null), null, null));
        Hsm.secret("AES", KeyAttribute.LABEL, "taken");
        refused(UnrecoverableKeyException.class, "only one key", () -> store.getKey("taken", null));
        same(null, store.getKey("absent", null));
    }

    public static void Keys_are_found_by_attributes_and_by_reference() throws Exception {
        KeyPair pair = Hsm.pair(
                "EC", Hsm.attributes(KeyAttribute.LABEL, "sought", KeyAttribute.EC_PARAMS, EcParams.EC_CURVE_PRIME256),
                Hsm.attributes(KeyAttribute.LABEL, "sought", KeyAttribute.ID, "an id"));
        KeyStoreWithAttributes store = KeyStoreWithAttributes.getInstance("CloudHSM");
        store.load(null, null);
        same(pair.getPrivate(), store.getKey("sought", null));
        same(pair.getPrivate(), store.getKey(Hsm.attributes(KeyAttribute.ID, "an id".getBytes(UTF_8))));
        same(pair.getPublic(), store.getKey(Hsm.attributes(KeyAttribute.LABEL, "sought", KeyAttribute.OBJECT_CLASS, ObjectClassType.PUBLIC_KEY)));
        same(null, store.getKey(Hsm.attributes(KeyAttribute.LABEL, "sought", KeyAttribute.KEY_TYPE, KeyType.RSA)));
        refused(UnrecoverableKeyException.class, "2 keys", () -> store.getKey(Hsm.attributes(KeyAttribute.LABEL, "sought")));
        check(store.getKeys(new KeyAttributesMap()).contains(Hsm.rsa.getPrivate()), "all keys");
        same(pair.getPublic(), store.getKey(KeyReferenceSpec.getInstance(((CloudHsmKey) pair.getPublic()).getHandle())));
        same(null, store.getKey(KeyReferenceSpec.getInstance(12345)));
    }

    public static void A_TLS_server_uses_a_key_of_the_HSM() throws Exception {
        // Keys that share a label must not prevent the server from starting.
        Hsm.secret("AES", KeyAttribute.LABEL, "twice");
        Hsm.secret("AES", KeyAttribute.LABEL, "twice");
        KeyPair rsa = KeyPairGenerator.getInstance("RSA", Hsm.NAME).generateKeyPair();
        for (KeyPair pair : Arrays.asList(rsa, Hsm.ec(EcParams.EC_CURVE_PRIME256, KeyAttribute.LABEL, "not the alias"))) {
            KeyStore store = Hsm.store();
            Certificate[] chain = certify(pair.getPublic());
            store.setKeyEntry("tls " + ((CloudHsmKey) pair.getPublic()).getHandle(), pair.getPrivate(), PASSWORD, chain);
            KeyStore trusted = KeyStore.getInstance("PKCS12");
            trusted.load(null, null);
            trusted.setCertificateEntry("server", chain[0]);
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(trusted);
            for (String[] variant : new String[][] {{"SunX509", "TLSv1.2"}, {"SunX509", "TLSv1.3"}, {"PKIX", "TLSv1.3"}}) {
                KeyManagerFactory keys = KeyManagerFactory.getInstance(variant[0]);
                keys.init(store, PASSWORD);
                SSLContext context = SSLContext.getInstance(variant[1]);
                context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
                same(variant[1], handshake(context));
            }
        }
    }

    private static String handshake(SSLContext context) throws Exception {
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try (SSLServerSocket server = (SSLServerSocket) context.getServerSocketFactory().createServerSocket(0, 1, InetAddress.getLoopbackAddress());
                SSLSocket client = (SSLSocket) context.getSocketFactory().createSocket(server.getInetAddress(), server.getLocalPort())) {
            Future<Integer> received = thread.submit(() -> {
                try (Socket accepted = server.accept()) {
                    int value = accepted.getInputStream().read();
                    accepted.getOutputStream().write(value);
                    return value;
                }
            });
            client.getOutputStream().write(42);
            same(42, client.getInputStream().read());
            same(42, received.get());
            return client.getSession().getProtocol();
        } finally {
            thread.shutdownNow();
        }
    }

    private static byte[] save(KeyStore store) throws Exception {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        store.store(file, PASSWORD);
        return file.toByteArray();
    }

    private static Certificate[] certify(PublicKey key) throws Exception {
        Files.write(Paths.get("subject.der"), key.getEncoded());
        String pem = Hsm.FIRST.shell("openssl genpkey -algorithm ec -pkeyopt ec_paramgen_curve:P-256 -out issuer.key;"
                + " openssl pkey -pubin -inform der -in subject.der -out subject.pem;"
                + " openssl x509 -new -subj /CN=localhost -days 3 -force_pubkey subject.pem -key issuer.key");
        return new Certificate[] {CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(pem.getBytes(UTF_8)))};
    }
}
