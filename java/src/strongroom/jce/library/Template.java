package strongroom.jce.library;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.LinkedHashMap;
import java.util.Map;
import strongroom.jce.encoding.Bytes;

/** Attributes in the encoding of PKCS#11. A template owns its arrays. */
public final class Template {
    private final Map<Long, byte[]> attributes = new LinkedHashMap<>();

    /** Reads attributes of an object in one request. */
    public static Template read(long library, long session, long handle, long... types) {
        byte[][] values = new byte[types.length][];
        Bridge.read(library, session, handle, types, values);
        Template template = new Template();
        for (int i = 0; i < types.length; i++) {
            if (values[i] != null) {
                template.set(types[i], values[i]);
            }
        }
        return template;
    }

    public Template set(long type, byte[] value) {
        attributes.put(type, value);
        return this;
    }

    public Template set(long type, boolean value) {
        return set(type, new byte[] {(byte) (value ? 1 : 0)});
    }

    public Template set(long type, long value) {
        return set(type, ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder()).putLong(value).array());
    }

    public boolean has(long type) {
        return attributes.containsKey(type);
    }

    /** Empty if the attribute is absent. */
    public byte[] bytes(long type) {
        return attributes.getOrDefault(type, Bytes.EMPTY);
    }

    /** False if the attribute is absent. */
    public boolean flag(long type) {
        return has(type) && bytes(type)[0] != 0;
    }

    /** -1 if the attribute is absent. */
    public long number(long type) {
        return has(type) ? ByteBuffer.wrap(bytes(type)).order(ByteOrder.nativeOrder()).getLong() : -1;
    }

    public long[] types() {
        return attributes.keySet().stream().mapToLong(Long::longValue).toArray();
    }

    public byte[][] values() {
        return attributes.values().toArray(new byte[0][]);
    }

    /** Overwrites the values, which can be parts of a key. */
    public void erase() {
        attributes.values().forEach(Bytes::erase);
    }
}
