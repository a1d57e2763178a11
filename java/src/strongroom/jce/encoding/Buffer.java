package strongroom.jce.encoding;

import java.util.Arrays;

/** Collects the input of an operation. Unlike ByteArrayOutputStream, it overwrites the bytes that it no longer needs. */
public final class Buffer {
    private byte[] data = Bytes.EMPTY;
    private int size;

    public int size() {
        return size;
    }

    public void add(byte[] input, int offset, int length) {
        if (length == 0) {
            return;
        }
        if (length > data.length - size) {
            byte[] larger = Arrays.copyOf(data, Math.max(Math.addExact(size, length), 2 * data.length));
            Bytes.erase(data);
            data = larger;
        }
        System.arraycopy(input, offset, data, size, length);
        size += length;
    }

    /** Returns a copy of the first bytes. */
    public byte[] first(int count) {
        return Arrays.copyOf(data, count);
    }

    /** Removes the first bytes. */
    public void drop(int count) {
        System.arraycopy(data, count, data, 0, size - count);
        truncate(size - count);
    }

    public void truncate(int length) {
        Arrays.fill(data, length, size, (byte) 0);
        size = length;
    }

    /** Returns all bytes and empties the buffer. */
    public byte[] take() {
        byte[] all = first(size);
        truncate(0);
        return all;
    }
}
