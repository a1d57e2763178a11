package strongroom.jce.keys;

import static strongroom.jce.library.Pkcs11.*;

import com.amazonaws.cloudhsm.jce.jni.exception.CloudHsmException;
import com.amazonaws.cloudhsm.jce.jni.exception.ProviderException;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import strongroom.jce.library.Bridge;
import strongroom.jce.library.Connection;
import strongroom.jce.library.Refusal;

/**
 * Destroys session keys that the application no longer refers to. A key with a label or id can still be found, so it is
 * destroyed only when the HSM has no room for a new key.
 */
final class SessionKeys {
    /** How many keys with a name are destroyed at once, oldest first. */
    private static final int NAMED_AT_ONCE = 1024;

    private final Connection connection;
    /** By handle, oldest first. Guarded by its own lock, which is never held during a call. */
    private final Map<Long, Entry> entries = new LinkedHashMap<>();
    /** Written under this object's lock, which is held while keys are released. */
    private volatile long released;

    private static final class Entry extends WeakReference<HsmKey> {
        final long handle;
        final boolean isNamed;

        Entry(HsmKey key) {
            super(key);
            handle = key.handle();
            isNamed = key.isNamed();
        }
    }

    SessionKeys(Connection connection) {
        this.connection = connection;
    }

    /** Returns the only object for this key in the process: the given one, unless another thread was first. */
    HsmKey add(HsmKey key) {
        if (key.isPersistent()) {
            return key;
        }
        Entry entry = new Entry(key);
        synchronized (entries) {
            Entry known = entries.get(entry.handle);
            HsmKey other = known == null ? null : known.get();
            if (other != null && other != key) {
                return other;
            }
            entries.put(entry.handle, entry);
        }
        if (!entry.isNamed) {
            connection.forgotten.then(key, () -> release(entry));
        }
        return key;
    }

    void remove(long handle) {
        synchronized (entries) {
            entries.remove(handle);
        }
    }

    void clear() {
        synchronized (entries) {
            entries.clear();
        }
    }

    /** Creates session keys. If the HSM has too many, releases forgotten ones and tries again. */
    <T> T withRoom(Supplier<T> creation) {
        while (true) {
            long before = released;
            try {
                return creation.get();
            } catch (CloudHsmException e) {
                if (!Refusal.caused(e, CKR_DEVICE_MEMORY) || !makeRoom(before)) {
                    throw e;
                }
            }
        }
    }

    private synchronized boolean makeRoom(long before) {
        if (released == before) {
            // Keys are small in Java's heap, so the collector may have had no reason to run.
            System.gc();
            forgotten(false, Integer.MAX_VALUE).forEach(this::release);
        }
        if (released == before) {
            forgotten(true, NAMED_AT_ONCE).forEach(this::release);
        }
        return released != before;
    }

    private List<Entry> forgotten(boolean named, int most) {
        List<Entry> found = new ArrayList<>();
        synchronized (entries) {
            entries.values().stream().filter(entry -> entry.isNamed == named && entry.get() == null).limit(most).forEach(found::add);
        }
        return found;
    }

    private synchronized void release(Entry entry) {
        synchronized (entries) {
            if (!entries.remove(entry.handle, entry)) {
                return;
            }
        }
        try {
            connection.call((library, session) -> {
                Bridge.destroy(library, session, entry.handle);
                return null;
            });
        } catch (ProviderException unreachable) {
            // makeRoom tries again.
            synchronized (entries) {
                entries.putIfAbsent(entry.handle, entry);
            }
            return;
        } catch (CloudHsmException gone) {
            // The key has ended with its login or its HSM.
        }
        released++;
    }
}
