package strongroom.jce.tests;

import static strongroom.jce.tests.Checks.bytes;
import static strongroom.jce.tests.Checks.check;
import static strongroom.jce.tests.Checks.refused;
import static strongroom.jce.tests.Checks.same;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.Key;
import java.security.PublicKey;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.MGF1ParameterSpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Logger;
import javax.crypto.AEADBadTagException;
import javax.crypto.BadPaddingException;
import javax.crypto.Cipher;
import javax.crypto.CipherInputStream;
import javax.crypto.IllegalBlockSizeException;
import javax.crypto.SecretKey;
import javax.crypto.ShortBufferException;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.OAEPParameterSpec;
import javax.crypto.spec.PSource;
import javax.crypto.spec.SecretKeySpec;

/** Ciphers of the HSM are compared with those of the JDK. */
final class CipherTests {
    private CipherTests() {}

    // The warning appears once in a process, so this test's name sorts before the other tests of AES-GCM.
    public static void The_padding_of_XML_Encryption_agrees_with_the_JDK() throws Exception {
        IvParameterSpec iv = new IvParameterSpec(bytes(16));
        Key[] keys = {new SecretKeySpec(bytes(16), "AES"), Hsm.imported("AES", bytes(16))};
        String[] providers = {"SunJCE", Hsm.NAME};
        for (int size : new int[] {0, 1, 15, 16, 100}) {
            for (int from = 0; from < 2; from++) {
                byte[] encrypted = cipher("AES/CBC/ISO10126Padding", providers[from], Cipher.ENCRYPT_MODE, keys[from], iv).doFinal(bytes(size));
                // Santuario names no provider.
                Cipher decrypting = Cipher.getInstance("AES/CBC/ISO10126Padding");
                decrypting.init(Cipher.DECRYPT_MODE, keys[1 - from], iv);
                same(bytes(size), decrypting.doFinal(encrypted));
            }
        }
        byte[] unpadded = cipher("AES/CBC/NoPadding", "SunJCE", Cipher.ENCRYPT_MODE, keys[0], iv).doFinal(new byte[16]);
        refused(BadPaddingException.class, "padding", () -> cipher("AES/CBC/ISO10126Padding", Hsm.NAME, Cipher.DECRYPT_MODE, keys[1], iv).doFinal(unpadded));
    }

    public static void An_ignored_iv_causes_one_warning() throws Exception {
        Logger log = Logger.getLogger("com.amazonaws.cloudhsm.jce");
        List<String> warnings = new ArrayList<>();
        log.setFilter(entry -> !warnings.add(entry.getMessage()));
        for (int i = 0; i < 3; i++) {
            cipher("AES/GCM/NoPadding", Hsm.NAME, Cipher.ENCRYPT_MODE, Hsm.secret("AES"), i == 0 ? null : new GCMParameterSpec(128, bytes(12)));
            same(Math.min(i, 1), warnings.size());
        }
        log.setFilter(null);
    }

    public static void Gcm_checks_the_length_of_the_iv_at_init() throws Exception {
        SecretKey key = Hsm.imported("AES", bytes(16));
        for (int size : new int[] {1, 128}) {
            GCMParameterSpec iv = new GCMParameterSpec(128, bytes(size));
            byte[] ciphertext = cipher("AES/GCM/NoPadding", "SunJCE", Cipher.ENCRYPT_MODE, new SecretKeySpec(bytes(16), "AES"), iv).doFinal(bytes(9));
            same(bytes(9), cipher("AES/GCM/NoPadding", Hsm.NAME, Cipher.DECRYPT_MODE, key, iv).doFinal(ciphertext));
        }
        for (int size : new int[] {0, 129, 257}) {
            GCMParameterSpec iv = new GCMParameterSpec(128, bytes(size));
            refused(InvalidAlgorithmParameterException.class, "IV", () -> cipher("AES/GCM/NoPadding", Hsm.NAME, Cipher.DECRYPT_MODE, key, iv));
        }
    }

    public static void Block_ciphers_equal_those_of_the_JDK_in_any_parts() throws Exception {
        for (String name : ("AES/ECB/NoPadding AES/ECB/PKCS5Padding AES/CBC/NoPadding AES/CBC/PKCS5Padding AES/CTR/NoPadding "
                + "DESede/ECB/NoPadding DESede/ECB/PKCS5Padding DESede/CBC/NoPadding DESede/CBC/PKCS5Padding").split(" ")) {
            String algorithm = name.split("/")[0];
            // The counter overflows after its first block.
            byte[] iv = new byte[algorithm.equals("AES") ? 16 : 8];
            Arrays.fill(iv, (byte) -1);
            IvParameterSpec parameters = name.contains("ECB") ? null : new IvParameterSpec(iv);
            SecretKey key = Hsm.imported(algorithm, bytes(24));
            Cipher reference = cipher(name, "SunJCE", Cipher.ENCRYPT_MODE, new SecretKeySpec(bytes(24), algorithm), parameters);
            Cipher encryption = cipher(name, Hsm.NAME, Cipher.ENCRYPT_MODE, key, parameters);
            Cipher decryption = cipher(name, Hsm.NAME, Cipher.DECRYPT_MODE, key, parameters);
            boolean needsBlocks = name.endsWith("NoPadding") && !name.contains("CTR");
            for (int size : needsBlocks ? new int[] {0, 16, 96} : new int[] {0, 1, 16, 95}) {
                byte[] expected = reference.doFinal(bytes(size));
                for (int part : new int[] {7, 32, 1000}) {
                    same(expected, inParts(encryption, bytes(size), part));
                    same(bytes(size), inParts(decryption, expected, part));
                }
            }
            if (needsBlocks) {
                refused(IllegalBlockSizeException.class, "multiple", () -> encryption.doFinal(bytes(5)));
            }
        }
    }

    public static void A_stream_with_padding_needs_a_request_for_each_64_KiB() throws Exception {
        SecretKey key = Hsm.imported("AES", bytes(16));
        IvParameterSpec iv = new IvParameterSpec(bytes(16));
        byte[] plaintext = bytes(1 << 20);
        byte[] ciphertext = cipher("AES/CBC/PKCS5Padding", "SunJCE", Cipher.ENCRYPT_MODE, new SecretKeySpec(bytes(16), "AES"), iv).doFinal(plaintext);
        long before = Hsm.FIRST.requests();
        same(ciphertext, streamed(cipher("AES/CBC/PKCS5Padding", Hsm.NAME, Cipher.ENCRYPT_MODE, key, iv), plaintext));
        same(plaintext, streamed(cipher("AES/CBC/PKCS5Padding", Hsm.NAME, Cipher.DECRYPT_MODE, key, iv), ciphertext));
        // The streams need about 40. The deployment's own servers add some.
        long requests = Hsm.FIRST.requests() - before;
        check(requests < 200, "fewer than 200 requests, not " + requests);
    }

    public static void Output_is_not_delayed_without_padding_or_for_buffers_of_a_fixed_size() throws Exception {
        SecretKey key = Hsm.secret("AES");
        IvParameterSpec iv = new IvParameterSpec(bytes(16));
        for (String name : new String[] {"AES/CBC/NoPadding", "AES/CTR/NoPadding"}) {
            same(32, cipher(name, Hsm.NAME, Cipher.ENCRYPT_MODE, key, iv).update(bytes(32)).length);
        }
        Cipher padded = cipher("AES/CBC/PKCS5Padding", Hsm.NAME, Cipher.ENCRYPT_MODE, key, iv);
        byte[] output = new byte[padded.getOutputSize(32)];
        for (int i = 0; i < 6; i++) {
            same(32, i < 3 ? padded.update(bytes(32), 0, 32, output) : padded.update(ByteBuffer.wrap(bytes(32)), ByteBuffer.wrap(output)));
        }
        for (int i = 0; i < 3; i++) {
            same(32, padded.update(ByteBuffer.wrap(bytes(32)), ByteBuffer.allocateDirect(output.length)));
        }
        same(16, padded.doFinal(output, 0));
    }

    public static void Collected_parts_count_in_the_output_size_and_survive_a_short_buffer() throws Exception {
        IvParameterSpec iv = new IvParameterSpec(bytes(16));
        Cipher cipher = cipher("AES/CBC/PKCS5Padding", Hsm.NAME, Cipher.ENCRYPT_MODE, Hsm.secret("AES"), iv);
        byte[] expected = cipher.doFinal(bytes(100));
        cipher.update(bytes(100), 0, 64);
        refused(ShortBufferException.class, "96 bytes", () -> cipher.update(bytes(100), 64, 36, new byte[48]));
        same(expected.length, cipher.getOutputSize(36));
        refused(ShortBufferException.class, "112 bytes", () -> cipher.doFinal(bytes(100), 64, 36, new byte[48]));
        same(expected, cipher.doFinal(bytes(100), 64, 36));
    }

    public static void Wrong_padding_is_refused_and_a_short_buffer_can_be_retried() throws Exception {
        SecretKey key = Hsm.secret("AES");
        for (String mode : new String[] {"ECB", "CBC"}) {
            IvParameterSpec iv = mode.equals("ECB") ? null : new IvParameterSpec(bytes(16));
            Cipher raw = cipher("AES/" + mode + "/NoPadding", Hsm.NAME, Cipher.ENCRYPT_MODE, key, iv);
            Cipher padded = cipher("AES/" + mode + "/PKCS5Padding", Hsm.NAME, Cipher.DECRYPT_MODE, key, iv);
            refused(BadPaddingException.class, "empty", padded::doFinal);
            byte[] block = new byte[16];
            for (int last : new int[] {0, 2, 17, 255}) {
                block[15] = (byte) last;
                refused(BadPaddingException.class, "", () -> padded.doFinal(raw.doFinal(block)));
            }
            block[15] = 1;
            byte[] ciphertext = raw.doFinal(block);
            refused(ShortBufferException.class, "15 bytes", () -> padded.doFinal(ciphertext, 0, 16, new byte[14]));
            same(15, padded.doFinal(ciphertext, 0, 16, new byte[15]));
        }
    }

    public static void Cbc_generates_a_missing_iv() throws Exception {
        SecretKey key = Hsm.secret("DESede");
        Cipher cipher = cipher("DESede/CBC/PKCS5Padding", Hsm.NAME, Cipher.ENCRYPT_MODE, key, null);
        byte[] ciphertext = cipher.doFinal(bytes(30));
        cipher.init(Cipher.DECRYPT_MODE, key, cipher.getParameters());
        same(bytes(30), cipher.doFinal(ciphertext));
        refused(InvalidKeyException.class, "IvParameterSpec", () -> cipher.init(Cipher.DECRYPT_MODE, key));
    }

    public static void Gcm_returns_everything_at_the_end_with_an_iv_of_the_HSM() throws Exception {
        SecretKey key = Hsm.imported("AES", bytes(32));
        for (int size : new int[] {0, 1024, 2 << 20}) {
            Cipher cipher = cipher("AES/GCM/NoPadding", Hsm.NAME, Cipher.ENCRYPT_MODE, key, size == 0 ? new GCMParameterSpec(128, bytes(12)) : null);
            cipher.updateAAD(ByteBuffer.wrap(bytes(16)));
            cipher.update(bytes(size));
            byte[] ciphertext = cipher.doFinal();
            check(!Arrays.equals(bytes(12), cipher.getIV()), "an IV of the HSM");
            GCMParameterSpec parameters = new GCMParameterSpec(128, cipher.getIV());
            Cipher reference = cipher("AES/GCM/NoPadding", "SunJCE", Cipher.ENCRYPT_MODE, new SecretKeySpec(bytes(32), "AES"), parameters);
            reference.updateAAD(bytes(16));
            check(Arrays.equals(reference.doFinal(bytes(size)), ciphertext), "the JDK's ciphertext");
            cipher.init(Cipher.DECRYPT_MODE, key, parameters);
            refused(AEADBadTagException.class, "", () -> cipher.doFinal(ciphertext));
            cipher.updateAAD(bytes(16));
            check(Arrays.equals(bytes(size), cipher.doFinal(ciphertext)), "the plaintext");
            refused(AEADBadTagException.class, "shorter", () -> cipher.doFinal(bytes(15)));
        }
    }

    public static void Rsa_decrypts_what_the_JDK_encrypts() throws Exception {
        PublicKey software = Hsm.inSoftware(Hsm.rsa.getPublic());
        Map<String, OAEPParameterSpec> paddings = new LinkedHashMap<>();
        paddings.put("PKCS1Padding", null);
        paddings.put("OAEPPadding", oaep("SHA-1", new byte[0]));
        for (String hash : "SHA-1 SHA-224 SHA-256 SHA-384 SHA-512".split(" ")) {
            paddings.put("OAEPWith" + hash + "ANDMGF1Padding", oaep(hash, new byte[0]));
        }
        for (Map.Entry<String, OAEPParameterSpec> padding : paddings.entrySet()) {
            String name = "RSA/ECB/" + padding.getKey();
            Cipher decryption = cipher(name, Hsm.NAME, Cipher.DECRYPT_MODE, Hsm.rsa.getPrivate(), null);
            Cipher encryption = cipher(name, Hsm.NAME, Cipher.ENCRYPT_MODE, Hsm.rsa.getPublic(), null);
            same(bytes(40), decryption.doFinal(cipher(name, "SunJCE", Cipher.ENCRYPT_MODE, software, padding.getValue()).doFinal(bytes(40))));
            same(bytes(40), decryption.doFinal(encryption.doFinal(bytes(40))));
            refused(IllegalBlockSizeException.class, "", () -> encryption.doFinal(bytes(250)));
        }
        byte[] labelled = cipher("RSA/ECB/OAEPPadding", "SunJCE", Cipher.ENCRYPT_MODE, software, oaep("SHA-256", bytes(3))).doFinal(bytes(9));
        same(bytes(9), cipher("RSA/ECB/OAEPPadding", Hsm.NAME, Cipher.DECRYPT_MODE, Hsm.rsa.getPrivate(), oaep("SHA-256", bytes(3))).doFinal(labelled));
        Cipher otherLabel = cipher("RSA/ECB/OAEPPadding", Hsm.NAME, Cipher.DECRYPT_MODE, Hsm.rsa.getPrivate(), oaep("SHA-256", bytes(4)));
        refused(BadPaddingException.class, "", () -> otherLabel.doFinal(labelled));
        same(cipher("RSA/ECB/NoPadding", "SunJCE", Cipher.ENCRYPT_MODE, software, null).doFinal(bytes(99)),
                cipher("RSA/ECB/NoPadding", Hsm.NAME, Cipher.ENCRYPT_MODE, Hsm.rsa.getPublic(), null).doFinal(bytes(99)));
    }

    static OAEPParameterSpec oaep(String hash, byte[] label) {
        return new OAEPParameterSpec(hash, "MGF1", new MGF1ParameterSpec(hash), new PSource.PSpecified(label));
    }

    static Cipher cipher(String name, String provider, int mode, Key key, AlgorithmParameterSpec parameters) throws Exception {
        Cipher cipher = Cipher.getInstance(name, provider);
        cipher.init(mode, key, parameters);
        return cipher;
    }

    private static byte[] streamed(Cipher cipher, byte[] input) throws Exception {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        try (InputStream stream = new CipherInputStream(new ByteArrayInputStream(input), cipher)) {
            byte[] part = new byte[8192];
            for (int size = stream.read(part); size >= 0; size = stream.read(part)) {
                output.write(part, 0, size);
            }
        }
        return output.toByteArray();
    }

    private static byte[] inParts(Cipher cipher, byte[] input, int part) throws Exception {
        byte[] output = new byte[cipher.getOutputSize(input.length)];
        int read = 0;
        int written = 0;
        for (; input.length - read >= part; read += part) {
            written += cipher.update(input, read, part, output, written);
        }
        return Arrays.copyOf(output, written + cipher.doFinal(input, read, input.length - read, output, written));
    }
}
