package strongroom.jce.tests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static strongroom.jce.tests.Checks.bytes;
import static strongroom.jce.tests.Checks.check;
import static strongroom.jce.tests.Checks.refused;
import static strongroom.jce.tests.Checks.same;

import com.amazonaws.cloudhsm.jce.jni.AuthenticationStrategy;
import com.amazonaws.cloudhsm.jce.jni.UserType;
import com.amazonaws.cloudhsm.jce.jni.exception.AccountAlreadyLoggedInException;
import com.amazonaws.cloudhsm.jce.jni.exception.AccountLockedException;
import com.amazonaws.cloudhsm.jce.jni.exception.AuthenticationException;
import com.amazonaws.cloudhsm.jce.jni.exception.AuthenticationExceptionCause;
import com.amazonaws.cloudhsm.jce.jni.exception.FailedLoginException;
import com.amazonaws.cloudhsm.jce.jni.exception.ProviderException;
import com.amazonaws.cloudhsm.jce.jni.exception.ProviderInitializationException;
import com.amazonaws.cloudhsm.jce.provider.CloudHsmCluster;
import com.amazonaws.cloudhsm.jce.provider.CloudHsmProvider;
import com.amazonaws.cloudhsm.jce.provider.CloudHsmServer;
import com.amazonaws.cloudhsm.jce.provider.OptionalParameters;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttribute;
import com.amazonaws.cloudhsm.jce.provider.authentication.AuthenticationStrategyCallback;
import java.lang.ref.WeakReference;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.security.AuthProvider;
import java.security.InvalidKeyException;
import java.security.Key;
import java.security.KeyPairGenerator;
import java.security.Security;
import java.security.Signature;
import java.util.concurrent.TimeUnit;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.LoginException;
import strongroom.jce.encoding.Bytes;

/** Configuration, logins, and several clusters. */
final class LoginTests {
    private LoginTests() {}

    public static void Repeated_starts_with_an_old_password_do_not_lock_the_user() throws Exception {
        // The first cluster delays logins, because other tests have tried wrong passwords there.
        Hsm.SECOND.asAdmin("user create --role crypto-user --username " + Hsm.user + " --password " + Hsm.PASSWORD);
        Hsm.SECOND.shell("configure-jce --config-file old.cfg -a $1 --hsm-ca-cert \"$2\"", Hsm.SECOND.address(), Hsm.SECOND.caFile());
        Hsm.implicit("old.cfg", Hsm.PASSWORD).disconnect();
        for (int i = 0; i < 7; i++) {
            refused(FailedLoginException.class, i < 2 ? "" : "refused this password before", () -> Hsm.implicit("old.cfg", "old-password"));
        }
        CloudHsmProvider provider = Hsm.implicit("old.cfg", Hsm.PASSWORD);
        Hsm.secret(provider, "AES");
        provider.disconnect();
        provider.disconnect();
        refused(ProviderException.class, "disconnect()", () -> Hsm.secret(provider, "AES"));
    }

    public static void Restarts_with_a_wrong_password_do_not_lock_the_user() throws Exception {
        String user = Hsm.SECOND.createUser(Hsm.PASSWORD);
        for (int start = 0; start < 6; start++) {
            CloudHsmProvider provider = Hsm.provider(Hsm.SECOND.cluster("start" + start));
            if (start < 5) {
                refused(FailedLoginException.class, "wrong", () -> provider.login(null, Hsm.pin(user, "old-password")));
            } else {
                provider.login(null, Hsm.pin(user, Hsm.PASSWORD));
            }
            provider.disconnect();
        }
    }

    public static void Disconnect_releases_the_class_loader() throws Exception {
        WeakReference<ClassLoader> loader = deployAndDisconnect();
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (loader.get() != null && System.nanoTime() < deadline) {
            System.gc();
        }
        same(null, loader.get());
    }

    public static void A_failed_operation_must_be_repeated_with_the_whole_message() throws Exception {
        CloudHsmProvider provider = Hsm.provider(Hsm.FIRST.cluster("repeated"));
        provider.login(null, Hsm.pin(Hsm.user, Hsm.PASSWORD));
        SecretKey key = Hsm.secret(provider, "AES", KeyAttribute.TOKEN, true);
        Mac mac = Mac.getInstance("HmacSHA256", provider);
        mac.init(key);
        byte[] expected = mac.doFinal(Bytes.join(bytes(3), bytes(4)));
        mac.update(bytes(3));
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding", provider);
        cipher.init(Cipher.ENCRYPT_MODE, key);
        cipher.updateAAD(bytes(3));
        Signature signature = Signature.getInstance("SHA256withECDSA", provider);
        signature.initSign(KeyPairGenerator.getInstance("EC", provider).generateKeyPair().getPrivate());
        signature.update(bytes(3));
        provider.logout();
        for (Checks.Action last : new Checks.Action[] {() -> mac.doFinal(bytes(4)), cipher::doFinal, signature::sign}) {
            refused(AuthenticationException.class, "", last);
            refused(IllegalStateException.class, "whole message", last);
            refused(IllegalStateException.class, "whole message", last);
        }
        provider.login(null, Hsm.pin(Hsm.user, Hsm.PASSWORD));
        mac.update(bytes(3));
        same(expected, mac.doFinal(bytes(4)));
    }

    public static void A_public_key_is_imported_once_for_each_login() throws Exception {
        CloudHsmProvider provider = Hsm.provider(Hsm.FIRST.cluster("verifier"));
        String user = Hsm.FIRST.createUser(Hsm.PASSWORD);
        byte[] signature = Hsm.sign(Signature.getInstance("SHA256withRSA"), Hsm.rsa.getPrivate(), bytes(9));
        for (int login = 1; login <= 2; login++) {
            provider.login(null, Hsm.pin(user, Hsm.PASSWORD));
            for (int i = 0; i < 20; i++) {
                same(true, Hsm.verify(Signature.getInstance("SHA256withRSA", provider), Hsm.inSoftware(Hsm.rsa.getPublic()), bytes(9), signature));
            }
            check(Hsm.store(provider).getKeys(Hsm.attributes(KeyAttribute.TOKEN, false)).size() <= login, "at most one session key for each login");
            provider.logout();
        }
    }

    public static void Explicit_login_and_logout_decide_whether_keys_work() throws Exception {
        System.setProperty("strongroom.jce.config", Hsm.CONFIGURATION);
        CloudHsmProvider provider = new CloudHsmProvider();
        AuthenticationException before = refused(AuthenticationException.class, "HSM_USER", () -> Hsm.secret(provider, "AES"));
        same(AuthenticationExceptionCause.UNAUTHENTICATED, before.getCloudHsmExceptionCause());
        refused(AuthenticationException.class, "", () -> Hsm.store(provider).getKey("any", null));
        refused(FailedLoginException.class, "Incorrect credentials", () -> provider.login(null, Hsm.pin(Hsm.user, "wrong-password")));
        refused(LoginException.class, "no credentials", () -> provider.login(null, callbacks -> {}));
        provider.login(null, callbacks -> {
            if (!(callbacks[0] instanceof AuthenticationStrategyCallback)) {
                throw new UnsupportedCallbackException(callbacks[0]);
            }
            ((AuthenticationStrategyCallback) callbacks[0])
                    .setAuthenticationStrategy(AuthenticationStrategy.createUsernamePasswordStrategy(UserType.CRYPTO_USER, Hsm.user, Hsm.PASSWORD.toCharArray()));
        });
        refused(AccountAlreadyLoggedInException.class, "", () -> provider.login(null, Hsm.pin(Hsm.user, Hsm.PASSWORD)));
        Hsm.secret(provider, "AES", KeyAttribute.LABEL, "until logout");
        provider.logout();
        refused(AuthenticationException.class, "", () -> Hsm.secret(provider, "AES"));
        provider.login(null, Hsm.pin(Hsm.user, Hsm.PASSWORD));
        same(null, Hsm.store(provider).getKey("until logout", null));
    }

    public static void Providers_with_one_implicit_login_share_their_keys() throws Exception {
        CloudHsmProvider second = Hsm.implicit(Hsm.CONFIGURATION, Hsm.PASSWORD);
        same(256, Hsm.sign(Signature.getInstance("SHA256withRSA", second), Hsm.rsa.getPrivate(), bytes(9)).length);
        refused(IllegalStateException.class, "system credentials", () -> second.login(null, Hsm.pin(Hsm.user, Hsm.PASSWORD)));
        refused(IllegalStateException.class, "system credentials", second::logout);
        refused(FailedLoginException.class, "", () -> Hsm.implicit(Hsm.CONFIGURATION, "java-password-2"));
        check(Files.exists(Paths.get("jce.log")), "the configured log");
        second.disconnect();
        second.disconnect();
        refused(ProviderException.class, "disconnect()", () -> Hsm.secret(second, "AES"));
        same(256, Hsm.sign(Signature.getInstance("SHA256withRSA", Hsm.NAME), Hsm.rsa.getPrivate(), bytes(9)).length);
    }

    public static void A_wrong_configuration_is_explained() throws Exception {
        refused(ProviderInitializationException.class, "configure-jce", () -> Hsm.implicit("absent.cfg", Hsm.PASSWORD));
        Files.write(Paths.get("empty.cfg"), "{}".getBytes(UTF_8));
        refused(ProviderInitializationException.class, "no cluster", () -> Hsm.implicit("empty.cfg", Hsm.PASSWORD));
        Files.write(Paths.get("unmarked.cfg"), "{}".getBytes("UTF-16LE"));
        refused(ProviderInitializationException.class, "unmarked.cfg: it is not UTF-8", () -> Hsm.implicit("unmarked.cfg", Hsm.PASSWORD));
        refused(ProviderInitializationException.class, "no \"such\" file", () -> Hsm.provider(Hsm.FIRST.cluster("x").withHsmCAFilePath("no \"such\" file")));
        refused(ProviderInitializationException.class, "certificate", () -> Hsm.provider(Hsm.FIRST.cluster("x").withHsmCAFilePath(Hsm.SECOND.caFile())));
        refused(ProviderInitializationException.class, "key", () -> Hsm.provider(Hsm.FIRST.cluster("x").withClusterKeySha256(Bytes.toHex(bytes(32)))));
    }

    public static void WithPort_names_the_port_that_the_provider_connects_to() throws Exception {
        String address = Hsm.FIRST.address();
        try (Socket unused = new Socket()) {
            // The port is reserved, but refuses connections.
            unused.bind(new InetSocketAddress(address, 0));
            refused(ProviderInitializationException.class, "port " + unused.getLocalPort(), () -> Hsm.provider(clusterAt(address, unused.getLocalPort())));
        }
        Hsm.provider(clusterAt(address, 2223)).login(null, Hsm.pin(Hsm.user, Hsm.PASSWORD));
    }

    public static void Cluster_type_and_availability_check_have_no_effect_on_keys() throws Exception {
        for (String type : new String[] {"hsm1", "hsm2m"}) {
            CloudHsmProvider provider = Hsm.provider(Hsm.FIRST.cluster(type).withClusterType(type).withOptions(OptionalParameters.KEY_AVAILABILITY_CHECK, true));
            provider.login(null, Hsm.pin(Hsm.user, Hsm.PASSWORD));
            // CloudHSM's check would refuse this key, because only one HSM has it.
            Mac mac = Mac.getInstance("HmacSHA256", provider);
            mac.init(Hsm.secret(provider, "HmacSHA256", KeyAttribute.TOKEN, true));
            same(32, mac.doFinal().length);
            provider.logout();
        }
        refused(IllegalArgumentException.class, "hsm1, hsm2m", () -> CloudHsmCluster.builder().withClusterType("hsm3"));
    }

    public static void A_constructor_that_failed_can_be_repeated_without_limit() throws Exception {
        Files.write(Paths.get("later.cfg"), "{\"clusters\":[]}".getBytes(UTF_8));
        for (int i = 0; i < 110; i++) {
            refused(ProviderInitializationException.class, "no cluster", () -> Hsm.implicit("later.cfg", Hsm.PASSWORD));
        }
        // The second login gets the copy of the library that the refused login has left.
        Hsm.FIRST.shell("{ cat \"$1\"; echo; } >again.cfg", Hsm.CONFIGURATION);
        refused(FailedLoginException.class, "", () -> Hsm.implicit("again.cfg", "java-password-2"));
        same("AES", Hsm.secret(Hsm.implicit("again.cfg", Hsm.PASSWORD), "AES").getAlgorithm());
    }

    public static void An_ended_login_is_renewed_and_an_old_password_is_tried_once() throws Exception {
        String user = Hsm.FIRST.createUser(Hsm.PASSWORD);
        String change = "user change-password --role crypto-user --username " + user + " --password ";
        CloudHsmProvider provider = Hsm.provider(Hsm.FIRST.cluster("renewed"));
        provider.login(null, Hsm.pin(user, Hsm.PASSWORD));
        Mac mac = Mac.getInstance("HmacSHA256", provider);
        mac.init(Hsm.secret(provider, "HmacSHA256", KeyAttribute.TOKEN, true));
        byte[] expected = mac.doFinal();
        Hsm.FIRST.asAdmin(change + Hsm.PASSWORD);
        same(expected, mac.doFinal());
        Hsm.FIRST.asAdmin(change + "java-password-2");
        for (int i = 0; i < 7; i++) {
            refused(AuthenticationException.class, "", mac::doFinal);
        }
        provider.login(null, Hsm.pin(user, "java-password-2"));
        same(expected, mac.doFinal());
        provider.logout();
        for (int i = 0; i < 5; i++) {
            refused(LoginException.class, "", () -> provider.login(null, Hsm.pin(user, Hsm.PASSWORD)));
        }
        refused(AccountLockedException.class, "locked", () -> provider.login(null, Hsm.pin(user, "java-password-2")));
    }

    public static void A_connection_moves_only_if_local_sockets_are_allowed() throws Exception {
        for (boolean allowed : new boolean[] {false, true}) {
            String user = Hsm.SECOND.createUser(Hsm.PASSWORD);
            String before = Hsm.SECOND.metric("strongroom_connections_moved_total");
            CloudHsmProvider provider = Hsm.provider(Hsm.SECOND.cluster("local-" + allowed).withOptions(OptionalParameters.LOCAL_SOCKET, allowed));
            provider.login(null, Hsm.pin(user, Hsm.PASSWORD));
            Mac mac = Mac.getInstance("HmacSHA256", provider);
            mac.init(Hsm.secret(provider, "HmacSHA256"));
            for (int i = 0; i < 300; i++) {
                mac.doFinal(bytes(16));
            }
            same(allowed, !before.equals(Hsm.SECOND.metric("strongroom_connections_moved_total")));
            provider.logout();
        }
    }

    public static void A_second_cluster_has_its_own_keys_and_survives_a_restart() throws Exception {
        CloudHsmProvider provider = Hsm.provider(Hsm.SECOND.cluster("second").withOptions(OptionalParameters.CLEAR_KEY_EXTRACTION_IN_SOFTWARE, true));
        provider.setCallbackHandler(Hsm.pin(Hsm.SECOND.createUser(Hsm.PASSWORD), Hsm.PASSWORD));
        provider.login(null, null);
        Security.addProvider(provider);
        try {
            SecretKey key = Hsm.secret(Security.getProvider("second"), "AES", KeyAttribute.TOKEN, true, KeyAttribute.LABEL, "far");
            same(null, Hsm.store().getKey("far", null));
            refused(InvalidKeyException.class, "another provider", () -> Mac.getInstance("AESCMAC", Hsm.NAME).init(key));
            Cipher cipher = CipherTests.cipher("AES/CBC/NoPadding", "second", Cipher.ENCRYPT_MODE, key, new IvParameterSpec(bytes(16)));
            byte[] first = cipher.update(bytes(64), 0, 32);
            Hsm.SECOND.shell("strongroom stop --dir \"$DIR\"; strongroom up --dir \"$DIR\"");
            byte[] whole = Bytes.join(first, cipher.doFinal(bytes(64), 32, 32));
            Key software = new SecretKeySpec(key.getEncoded(), "AES");
            same(CipherTests.cipher("AES/CBC/NoPadding", "SunJCE", Cipher.ENCRYPT_MODE, software, new IvParameterSpec(bytes(16))).doFinal(bytes(64)), whole);
            same(Hsm.mac("AESCMAC", Hsm.imported("AES", key.getEncoded())), Hsm.mac("AESCMAC", key));
        } finally {
            Security.removeProvider("second");
        }
    }

    private static WeakReference<ClassLoader> deployAndDisconnect() throws Exception {
        System.setProperty("strongroom.jce.config", Hsm.CONFIGURATION);
        try (URLClassLoader loader = new URLClassLoader(new URL[] {Paths.get(System.getProperty("tested.jar")).toUri().toURL()}, null)) {
            AuthProvider provider = (AuthProvider) loader.loadClass(CloudHsmProvider.class.getName()).getConstructor().newInstance();
            provider.login(null, Hsm.pin(Hsm.user, Hsm.PASSWORD));
            KeyPairGenerator.getInstance("EC", provider).generateKeyPair();
            provider.getClass().getMethod("disconnect").invoke(provider);
            return new WeakReference<>(loader);
        }
    }

    private static CloudHsmCluster.CloudHsmClusterBuilder clusterAt(String address, int port) throws Exception {
        return CloudHsmCluster.builder().withHsmCAFilePath(Hsm.FIRST.caFile()).withServer(CloudHsmServer.builder().withHostIP(address).withPort(port).build());
    }
}
