package strongroom.jce.library;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static strongroom.jce.library.Pkcs11.*;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import strongroom.jce.encoding.Bytes;

/**
 * Limits attempts with a PIN that nobody types, because five wrong attempts lock the user. The processes of one system user
 * share a file for each configuration and HSM user. It contains the number of refusals, a salt, and the hash of the PIN.
 */
final class RefusedPin {
    /** The second attempt helps a program that was started before its user was created. */
    private static final int MAX_REFUSALS = 2;
    private static final long PAUSE_MILLISECONDS = TimeUnit.HOURS.toMillis(1);
    private static final int SALT_SIZE = 16, HASH_SIZE = 32, HASH_ROUNDS = 10_000;
    private static final int LOCK_ATTEMPTS = 1500;

    private RefusedPin() {}

    /** Runs the login, unless the HSM has refused this PIN too often. The login throws {@link Refusal}. */
    static void guard(String configuration, char[] pin, Runnable login) {
        boolean hasRun = false;
        Refusal refusal = null;
        // A file lock belongs to the whole process. All class loaders share this string.
        synchronized ("strongroom.jce.RefusedPin") {
            try {
                Path path = pathFor(configuration, pin);
                try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
                    lock(file);
                    int count = refusals(file, pin);
                    long age = System.currentTimeMillis() - Files.getLastModifiedTime(path).toMillis();
                    if (count >= MAX_REFUSALS && Math.abs(age) < PAUSE_MILLISECONDS) {
                        throw new Refusal(CKR_PIN_INCORRECT, "the HSM has refused this password before, and five wrong attempts lock the user."
                                + " Correct HSM_PASSWORD. To try the same password again, delete " + path);
                    }
                    hasRun = true;
                    try {
                        login.run();
                        file.setLength(0);
                    } catch (Refusal e) {
                        refusal = e;
                        if (e.is(CKR_PIN_INCORRECT)) {
                            write(file, Math.min(count + 1, MAX_REFUSALS), pin);
                        }
                    }
                }
            } catch (IOException | GeneralSecurityException unusable) {
                // A problem with the file must not prevent the login.
            }
        }
        if (refusal != null) {
            throw refusal;
        }
        if (!hasRun) {
            login.run();
        }
    }

    private static Path pathFor(String configuration, char[] pin) throws IOException, GeneralSecurityException {
        Path probe = NativeFiles.temporary("owner");
        Object owner = Files.getAttribute(probe, "unix:uid");
        Files.delete(probe);
        Set<PosixFilePermission> onlyOwner = PosixFilePermissions.fromString("rwx------");
        Path folder = probe.resolveSibling("strongroom-jce-logins-1-" + owner);
        Files.createDirectories(folder, PosixFilePermissions.asFileAttribute(onlyOwner));
        if (!Files.getAttribute(folder, "unix:uid", NOFOLLOW_LINKS).equals(owner) || !Files.getPosixFilePermissions(folder, NOFOLLOW_LINKS).equals(onlyOwner)) {
            throw new IOException("Other users have access to " + folder);
        }
        StringBuilder name = new StringBuilder(configuration);
        for (int i = 0; i < pin.length && pin[i] != ':'; i++) {
            name.append(pin[i]);
        }
        return folder.resolve(Bytes.toHex(MessageDigest.getInstance("SHA-256").digest(name.toString().getBytes(UTF_8))));
    }

    /** Continues without the lock after 15 seconds, because the process that has it may be suspended. */
    private static void lock(RandomAccessFile file) throws IOException {
        for (int i = 0; i < LOCK_ATTEMPTS && file.getChannel().tryLock() == null; i++) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }

    private static int refusals(RandomAccessFile file, char[] pin) throws IOException, GeneralSecurityException {
        if (file.length() < 1 + SALT_SIZE + HASH_SIZE) {
            return 0;
        }
        int count = file.read();
        byte[] salt = new byte[SALT_SIZE];
        byte[] hash = new byte[HASH_SIZE];
        file.readFully(salt);
        file.readFully(hash);
        return MessageDigest.isEqual(hash, hash(pin, salt)) ? count : 0;
    }

    private static void write(RandomAccessFile file, int count, char[] pin) throws IOException, GeneralSecurityException {
        byte[] salt = new byte[SALT_SIZE];
        SecureRandom.getInstance("NativePRNG").nextBytes(salt);
        file.seek(0);
        file.write(Bytes.join(new byte[] {(byte) count}, salt, hash(pin, salt)));
    }

    private static byte[] hash(char[] pin, byte[] salt) throws GeneralSecurityException {
        PBEKeySpec spec = new PBEKeySpec(pin, salt, HASH_ROUNDS, 8 * HASH_SIZE);
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(spec).getEncoded();
        } finally {
            spec.clearPassword();
        }
    }
}
