package strongroom.jce.encoding;

import java.util.Arrays;

/** The little DER (X.690) that keys and signatures need. The JDK has no public reader. Malformed input throws IllegalArgumentException. */
public final class Der {
    public static final int INTEGER = 2, BITS = 3, OCTETS = 4, NULL = 5, OID = 6, SEQUENCE = 0x30;

    private final byte[] data;
    private int position;

    public Der(byte[] data) {
        this.data = data;
    }

    /** The content has less than 64 KiB. */
    public static byte[] encode(int tag, byte[]... parts) {
        byte[] content = Bytes.join(parts);
        int size = content.length;
        byte[] length = size < 0x80
                ? new byte[] {(byte) size}
                : size < 0x100 ? new byte[] {(byte) 0x81, (byte) size} : new byte[] {(byte) 0x82, (byte) (size >> 8), (byte) size};
        return Bytes.join(new byte[] {(byte) tag}, length, content);
    }

    /** Returns the content of the next element, which must have this tag. */
    public byte[] next(int tag) {
        require(nextByte() == tag);
        int size = nextByte();
        if (size >= 0x80) {
            require(size == 0x81 || size == 0x82);
            size = size == 0x81 ? nextByte() : nextByte() << 8 | nextByte();
        }
        require(size <= data.length - position);
        position += size;
        return Arrays.copyOfRange(data, position - size, position);
    }

    /** Returns a reader for the elements of the next sequence. */
    public Der sequence() {
        return new Der(next(SEQUENCE));
    }

    private int nextByte() {
        require(position < data.length);
        return data[position++] & 0xFF;
    }

    private static void require(boolean condition) {
        if (!condition) {
            throw new IllegalArgumentException("The DER encoding is malformed");
        }
    }
}
