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
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Loads the native code that is in the jar. The PKCS#11 library has one configuration and one login in a process, so
 * each connection loads a copy of its own.
 */
final class NativeFiles {
    private static final String FOLDER_PROPERTY = "strongroom.jce.tmpdir";

    /** Each copy takes 7 of the 1,024 keys for thread-local data that a process has, and never returns them. */
    private static final int MAX_COPIES = 100;

    // Guarded by the class's lock.
    private static boolean hasBridge;
    private static int copies;
    /** Stopped copies, by the text of their configuration. A copy remembers the key of its cluster, so it can't serve another. */
    private static final Map<String, Deque<Long>> STOPPED = new HashMap<>();

    private NativeFiles() {}

    /** Returns a copy of the library that nobody uses. */
    static synchronized long take(String configuration) throws IOException {
        Deque<Long> stopped = STOPPED.get(configuration);
        if (stopped != null && !stopped.isEmpty()) {
            return stopped.pop();
        }
        if (copies == MAX_COPIES) {
            throw new ProviderInitializationException("A process can have " + MAX_COPIES + " providers. Create one for each cluster and user, and keep it", null);
        }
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
            long loaded = Bridge.load(library.toString().getBytes(UTF_8));
            copies++;
            return loaded;
        } finally {
            Files.delete(library);
        }
    }

    static synchronized void giveBack(String configuration, long stopped) {
        STOPPED.computeIfAbsent(configuration, unused -> new ArrayDeque<>()).push(stopped);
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
