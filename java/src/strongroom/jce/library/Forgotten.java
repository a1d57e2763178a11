package strongroom.jce.library;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Runs actions after the garbage collector has found objects unreachable. Java 8 has no Cleaner. */
public final class Forgotten {
    private final ReferenceQueue<Object> queue = new ReferenceQueue<>();
    private final Map<Reference<?>, Runnable> actions = new ConcurrentHashMap<>();
    private final Thread thread = new Thread(this::runActions, "CloudHSM key release");

    Forgotten() {
        thread.setDaemon(true);
        thread.setContextClassLoader(null);
        thread.start();
    }

    /** The action must not refer to the object. */
    public void then(Object object, Runnable action) {
        actions.put(new WeakReference<>(object, queue), action);
    }

    /** Ends the thread, which would keep the class loader alive. */
    void stop() {
        thread.interrupt();
    }

    private void runActions() {
        while (!thread.isInterrupted()) {
            try {
                actions.remove(queue.remove()).run();
            } catch (InterruptedException e) {
                return;
            } catch (RuntimeException e) {
                Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), e);
            }
        }
    }
}
