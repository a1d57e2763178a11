package strongroom.jce.library;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.amazonaws.cloudhsm.jce.jni.exception.ProviderInitializationException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.nio.file.StandardOpenOption;

/**
 * Loads the native code that is in the jar. The PKCS#11 library has one configuration and one login in a process, so
 * each connection loads a copy of its own.
 */
final class NativeFiles {
    private static final String FOLDER_PROPERTY = "strongroom.jce.tmpdir";

    /** Guarded by the class's lock. */
    private static boolean hasBridge;

    private NativeFiles() {}

    /** Starts a new copy of the library with this configuration file. */
    static synchronized long start(Path configuration) throws IOException {
        if (!hasBridge) {
            Path bridge = unpack("bridge.so");
            try {
                System.load(bridge.toString());
            } catch (UnsatisfiedLinkError e) {
                String advice = ". If that folder is mounted with noexec, name another one with -D" + FOLDER_PROPERTY + "=FOLDER";
                throw new ProviderInitializationException("Cannot load " + e.getMessage() + advice, e);
            } finally {
                Files.delete(bridge);
            }
            hasBridge = true;
        }
        Path library = unpack("pkcs11.so");
        try {
            return Bridge.start(library.toString().getBytes(UTF_8), configuration.toString().getBytes(UTF_8));
        } finally {
            Files.delete(library);
        }
    }

    /** Returns a new, empty file that only this user can read and write. */
    static Path temporary(String name) throws IOException {
        Path folder = Paths.get(System.getProperty(FOLDER_PROPERTY, System.getProperty("java.io.tmpdir")));
        return Files.createTempFile(folder.toAbsolutePath(), "strongroom-", "-" + name);
    }

    private static Path unpack(String name) throws IOException {
        String system = System.getProperty("os.name");
        String processor = System.getProperty("os.arch").replace("amd64", "x86_64");
        try (InputStream in = NativeFiles.class.getResourceAsStream(processor + "/" + name)) {
            if (in == null || !system.equals("Linux")) {
                throw new ProviderInitializationException("This jar has no native code for " + system + " on " + processor, null);
            }
            Path file = temporary(name);
            try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.WRITE)) {
                byte[] part = new byte[64 << 10];
                for (int size = in.read(part); size >= 0; size = in.read(part)) {
                    out.write(part, 0, size);
                }
            } catch (IOException e) {
                Files.delete(file);
                throw e;
            }
            return file;
        }
    }
}
