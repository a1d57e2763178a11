import com.amazonaws.cloudhsm.jce.provider.CloudHsmProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.Signature;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Signs hashes with a P-256 key through the JCE provider. Takes --pin, --threads, --seconds and --hsm, and prints the same
 * line of JSON as bench/load/load. --warm-up is the time in seconds in which Java compiles its code before the measurement.
 */
public final class Load extends Thread {
    private enum Phase {
        WARM_UP,
        MEASURE,
        STOP
    }

    private static volatile Phase phase = Phase.WARM_UP;

    private final Provider provider;
    private final PrivateKey key;
    private final LongStream.Builder latencies = LongStream.builder();
    private long failures;

    private Load(Provider provider, PrivateKey key) {
        this.provider = provider;
        this.key = key;
    }

    public static void main(String[] arguments) throws Exception {
        Map<String, String> options = new HashMap<>(Map.of("--threads", "1", "--seconds", "2", "--warm-up", "6", "--hsm", "0"));
        for (int i = 0; i + 1 < arguments.length; i += 2) {
            options.put(arguments[i], arguments[i + 1]);
        }
        String[] pin = options.get("--pin").split(":", 2);
        System.setProperty("HSM_USER", pin[0]);
        System.setProperty("HSM_PASSWORD", pin[1]);
        Provider provider = new CloudHsmProvider();
        PrivateKey key = KeyPairGenerator.getInstance("EC", provider).generateKeyPair().getPrivate();
        Load[] threads = Stream.generate(() -> new Load(provider, key)).limit(Long.parseLong(options.get("--threads"))).toArray(Load[]::new);
        Stream.of(threads).forEach(Thread::start);
        pause(options.get("--warm-up"));

        double cpu = -cpuSeconds("self");
        double hsmCpu = -cpuSeconds(options.get("--hsm"));
        long began = System.nanoTime();
        phase = Phase.MEASURE;
        pause(options.get("--seconds"));
        phase = Phase.STOP;
        double seconds = (System.nanoTime() - began) / 1e9;
        cpu += cpuSeconds("self");
        hsmCpu += cpuSeconds(options.get("--hsm"));
        for (Load thread : threads) {
            thread.join();
        }

        long[] all = Stream.of(threads).flatMapToLong(thread -> thread.latencies.build()).sorted().toArray();
        if (all.length == 0) {
            throw new IllegalStateException("No signature succeeded");
        }
        System.out.printf(
                Locale.ROOT,
                "{\"calls\":%d,\"failures\":%d,\"per_second\":%.1f,\"p50_us\":%.1f,\"p99_us\":%.1f,\"max_us\":%.1f,\"cpu_us_per_call\":%.2f,\"hsm_cpu_us_per_call\":%.2f}%n",
                all.length, Stream.of(threads).mapToLong(thread -> thread.failures).sum(), all.length / seconds, all[all.length / 2] / 1e3,
                all[(int) (all.length * 0.99)] / 1e3, all[all.length - 1] / 1e3, cpu * 1e6 / all.length, hsmCpu * 1e6 / all.length);
    }

    @Override
    public void run() {
        byte[] hash = new byte[32];
        for (Phase now = phase; now != Phase.STOP; now = phase) {
            long began = System.nanoTime();
            try {
                sign(hash);
                if (now == Phase.MEASURE) {
                    latencies.add(System.nanoTime() - began);
                }
            } catch (GeneralSecurityException | RuntimeException e) {
                if (failures++ == 0) {
                    System.err.println("Load: first failure: " + e);
                }
            }
        }
    }

    private void sign(byte[] hash) throws GeneralSecurityException {
        Signature signature = Signature.getInstance("NONEwithECDSA", provider);
        signature.initSign(key);
        signature.update(hash);
        signature.sign();
    }

    private static void pause(String seconds) throws InterruptedException {
        Thread.sleep((long) (1000 * Double.parseDouble(seconds)));
    }

    /** utime and stime are the 14th and 15th field, in hundredths of a second. */
    private static double cpuSeconds(String process) throws IOException {
        if (process.equals("0")) {
            return 0;
        }
        String line = Files.readString(Path.of("/proc", process, "stat"));
        String[] fields = line.substring(line.lastIndexOf(')') + 2).split(" ");
        return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / 100.0;
    }
}
