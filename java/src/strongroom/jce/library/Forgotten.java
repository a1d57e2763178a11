package strongroom.jce.library;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Runs actions after the garbage collector has found objects unreachable. Java 8 has no Cleaner. */
public final class Forgotten {
    private static final ReferenceQueue<Object> QUEUE = new ReferenceQueue<>();
    private static final Map<Reference<?>, Runnable> ACTIONS = new ConcurrentHashMap<>();

    static {
        Thread thread = new Thread(Forgotten::runActions, "CloudHSM key release");
        thread.setDaemon(true);
        thread.setContextClassLoader(null);
        thread.start();
    }

    private Forgotten() {}

    /** The action must not refer to the object. */
    public static void then(Object object, Runnable action) {
        ACTIONS.put(new WeakReference<>(object, QUEUE), action);
    }

    private static void runActions() {
        while (true) {
            try {
                ACTIONS.remove(QUEUE.remove()).run();
            } catch (InterruptedException e) {
                return;
            } catch (RuntimeException e) {
                Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), e);
            }
        }
    }
}
