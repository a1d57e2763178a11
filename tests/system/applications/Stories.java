import com.amazonaws.cloudhsm.jce.jni.exception.ProviderException;
import com.amazonaws.cloudhsm.jce.provider.CloudHsmProvider;
import com.amazonaws.cloudhsm.jce.provider.attributes.EcParams;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttribute;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMap;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMapBuilder;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyPairAttributesMapBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Key;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Security;
import java.security.Signature;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Scanner;
import javax.crypto.Cipher;
import javax.crypto.KeyGenerator;
import javax.crypto.spec.GCMParameterSpec;

/** The Java program of test_stories.py, which describes the commands. */
public final class Stories {
    private final Path passwordFile;
    private final List<Thread> workers = new ArrayList<>();
    private CloudHsmProvider provider;
    private Key signing, rsa, aes;
    private volatile boolean isBusy;
    private volatile Exception failure;

    private Stories(Path passwordFile) throws Exception {
        this.passwordFile = passwordFile;
        provider = connect();
        createPair("EC", "java-signing", KeyAttribute.EC_PARAMS, EcParams.EC_CURVE_PRIME256);
        createPair("RSA", "java-rsa", KeyAttribute.MODULUS_BITS, 2048);
        createAes("java-aes");
        findKeys();
    }

    public static void main(String[] arguments) throws Exception {
        System.setProperty("HSM_USER", arguments[0]);
        Stories stories = new Stories(Path.of(arguments[1]));
        System.out.println("ok");
        for (Scanner lines = new Scanner(System.in); lines.hasNextLine(); ) {
            String[] words = lines.nextLine().split(" ");
            try {
                System.out.println(stories.run(words[0], Arrays.stream(words).skip(1).mapToInt(Integer::parseInt).toArray()));
            } catch (Exception e) {
                System.out.println((e instanceof ProviderException ? "unavailable " : "refused ") + e);
            }
        }
    }

    private String run(String command, int[] numbers) throws Exception {
        switch (command) {
            case "sign" -> sign(provider, signing);
            case "new-password" -> {
                provider = connect();
                findKeys();
            }
            case "encrypt" -> {
                return encrypt(numbers[0], new byte[numbers[1]]);
            }
            case "decrypt-rsa" -> {
                Cipher cipher = Cipher.getInstance("RSA/ECB/OAEPWithSHA-256ANDMGF1Padding", provider);
                cipher.init(Cipher.DECRYPT_MODE, rsa);
                cipher.doFinal(new byte[numbers[0]]);
            }
            case "label" -> {
                createAes("j".repeat(numbers[0]));
                return find(provider, "j".repeat(numbers[0])) == null ? "lost" : "ok";
            }
            case "second-user" -> {
                // Java installs only the first of both.
                CloudHsmProvider second = connect();
                Security.addProvider(second);
                Security.addProvider(provider);
                second.disconnect();
                sign((CloudHsmProvider) Security.getProvider("CloudHSM"), signing);
            }
            case "busy" -> {
                isBusy = true;
                while (workers.size() < numbers[0]) {
                    workers.add(new Thread(this::work));
                }
                workers.forEach(Thread::start);
            }
            default -> {
                isBusy = false;
                while (!workers.isEmpty()) {
                    workers.remove(0).join();
                }
                return failure == null ? "ok" : "failed " + failure;
            }
        }
        return "ok";
    }

    private String encrypt(int length, byte[] associated) throws Exception {
        byte[] plaintext = new byte[length];
        new Random(length).nextBytes(plaintext);
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding", provider);
        cipher.init(Cipher.ENCRYPT_MODE, aes);
        cipher.updateAAD(associated);
        byte[] encrypted = cipher.doFinal(plaintext);
        try {
            cipher.init(Cipher.DECRYPT_MODE, aes, new GCMParameterSpec(128, cipher.getIV()));
            cipher.updateAAD(associated);
            return Arrays.equals(plaintext, cipher.doFinal(encrypted)) ? "ok" : "lost";
        } catch (Exception e) {
            return "lost " + e;
        }
    }

    private void work() {
        try {
            for (; isBusy; Thread.sleep(200)) {
                sign(provider, signing);
            }
        } catch (Exception e) {
            failure = e;
        }
    }

    private CloudHsmProvider connect() throws Exception {
        System.setProperty("HSM_PASSWORD", Files.readString(passwordFile));
        return new CloudHsmProvider();
    }

    private void findKeys() throws Exception {
        signing = find(provider, "java-signing");
        rsa = find(provider, "java-rsa");
        aes = find(provider, "java-aes");
    }

    private void createAes(String label) throws Exception {
        KeyGenerator generator = KeyGenerator.getInstance("AES", provider);
        generator.init(persistent(label));
        generator.generateKey();
    }

    private void createPair(String algorithm, String label, KeyAttribute size, Object value) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm, provider);
        KeyAttributesMap ofPublic = new KeyAttributesMapBuilder().put(size, value).build();
        generator.initialize(new KeyPairAttributesMapBuilder().withPublic(ofPublic).withPrivate(persistent(label)).build());
        generator.generateKeyPair();
    }

    private static KeyAttributesMap persistent(String label) throws Exception {
        return new KeyAttributesMapBuilder().put(KeyAttribute.TOKEN, true).put(KeyAttribute.LABEL, label).build();
    }

    private static Key find(CloudHsmProvider provider, String label) throws Exception {
        KeyStore store = KeyStore.getInstance("CloudHSM", provider);
        store.load(null, null);
        return store.getKey(label, null);
    }

    private static void sign(CloudHsmProvider provider, Key key) throws Exception {
        Signature signature = Signature.getInstance("SHA256withECDSA", provider);
        signature.initSign((PrivateKey) key);
        signature.sign();
    }
}
