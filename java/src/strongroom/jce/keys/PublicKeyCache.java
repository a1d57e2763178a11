package strongroom.jce.keys;

import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMap;
import java.nio.ByteBuffer;
import java.security.InvalidKeyException;
import java.security.PublicKey;
import java.util.LinkedHashMap;
import java.util.Map;
import strongroom.jce.encoding.Bytes;

/** Imports a public key of another provider only once, so that repeated operations do not fill the HSM with session keys. */
final class PublicKeyCache {
    private static final int MAX_KEYS = 256;

    /** By encoding, least recently used first. Guarded by its own lock, which is never held during a call. */
    private final Map<ByteBuffer, HsmKey> imported = new LinkedHashMap<>(16, 0.75f, true);

    HsmKey get(Keys keys, PublicKey key) throws InvalidKeyException {
        byte[] encoded = key.getEncoded();
        ByteBuffer name = ByteBuffer.wrap(encoded == null ? Bytes.EMPTY : encoded);
        HsmKey known;
        synchronized (imported) {
            known = imported.get(name);
        }
        // A session key ends with its login or its HSM.
        if (known != null && keys.byHandle(known.handle()) == known) {
            return known;
        }
        HsmKey created = Imports.of(keys, key, new KeyAttributesMap());
        synchronized (imported) {
            imported.put(name, created);
            if (imported.size() > MAX_KEYS) {
                imported.remove(imported.keySet().iterator().next());
            }
        }
        return created;
    }
}
