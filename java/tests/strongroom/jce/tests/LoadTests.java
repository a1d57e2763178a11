package strongroom.jce.tests;

import static strongroom.jce.tests.Checks.bytes;
import static strongroom.jce.tests.Checks.same;

import com.amazonaws.cloudhsm.jce.provider.CloudHsmProvider;
import com.amazonaws.cloudhsm.jce.provider.attributes.EcParams;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttribute;
import java.security.PrivateKey;
import java.security.Signature;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/** Many threads, and many keys that the program forgets. */
final class LoadTests {
    private LoadTests() {}

    public static void Thousands_of_threads_share_a_key_and_abandon_operations() throws Exception {
        int threads = 2000;
        SecretKey key = Hsm.imported("GenericSecret", bytes(32));
        byte[] expected = Hsm.mac("HmacSHA256", new SecretKeySpec(bytes(32), "HmacSHA256"));
        PrivateKey signing = Hsm.ec(EcParams.EC_CURVE_PRIME256).getPrivate();
        CountDownLatch started = new CountDownLatch(threads);
        run(threads, threads, () -> {
            started.countDown();
            started.await();
            for (int i = 0; i < 3; i++) {
                Mac mac = Mac.getInstance("HmacSHA256", Hsm.NAME);
                mac.init(key);
                same(expected, mac.doFinal(bytes(100)));
                mac.update(expected);
            }
            return Hsm.sign(Signature.getInstance("SHA256withECDSA", Hsm.NAME), signing, expected);
        });
    }

    public static void A_forgotten_key_is_destroyed_unless_it_has_a_label_or_is_persistent() throws Exception {
        SecretKey kept = Hsm.secret("GenericSecret", KeyAttribute.SIZE, 808);
        Hsm.secret("GenericSecret", KeyAttribute.SIZE, 808, KeyAttribute.LABEL, "findable");
        Hsm.secret("GenericSecret", KeyAttribute.SIZE, 808, KeyAttribute.TOKEN, true);
        run(4, 200, () -> Hsm.secret("GenericSecret", KeyAttribute.SIZE, 808).getAlgorithm());
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        int count;
        do {
            System.gc();
            Thread.sleep(200);
            count = Hsm.store().getKeys(Hsm.attributes(KeyAttribute.SIZE, 808)).size();
        } while (count > 3 && System.nanoTime() < deadline);
        same(3, count);
        same(32, Hsm.mac("HmacSHA256", kept).length);
    }

    public static void The_oldest_forgotten_keys_with_labels_make_room_at_the_limit() throws Exception {
        CloudHsmProvider provider = Hsm.provider(Hsm.FIRST.cluster("full"));
        provider.login(null, Hsm.pin(Hsm.user, Hsm.PASSWORD));
        SecretKey kept = Hsm.secret(provider, "AES", KeyAttribute.LABEL, "kept");
        Hsm.secret(provider, "AES", KeyAttribute.LABEL, "oldest");
        // The HSM allows 16,384.
        run(16, 16_500, () -> Hsm.secret(provider, "AES", KeyAttribute.LABEL, "many").getAlgorithm());
        same(null, Hsm.store(provider).getKey("oldest", null));
        same(kept, Hsm.store(provider).getKey("kept", null));
        provider.logout();
    }

    private static void run(int threads, int times, Callable<Object> work) throws Exception {
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            for (Future<Object> result : pool.invokeAll(Collections.nCopies(times, work))) {
                result.get();
            }
        } finally {
            pool.shutdownNow();
        }
    }
}
