package strongroom.jce.encoding;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Byte arrays and the numbers in them. */
public final class Bytes {
    public static final byte[] EMPTY = {};

    private Bytes() {}

    public static byte[] join(byte[]... parts) {
        ByteBuffer joined = ByteBuffer.allocate(Arrays.stream(parts).mapToInt(part -> part.length).sum());
        for (byte[] part : parts) {
            joined.put(part);
        }
        return joined.array();
    }

    public static void erase(byte[] secret) {
        Arrays.fill(secret, (byte) 0);
    }

    /** Returns a copy of a big-endian number without zeros in front. */
    public static byte[] unsigned(byte[] number) {
        int start = 0;
        while (start < number.length - 1 && number[start] == 0) {
            start++;
        }
        return Arrays.copyOfRange(number, start, number.length);
    }

    /** Returns a number in exactly {@code size} bytes, big-endian. */
    public static byte[] fixed(BigInteger number, int size) {
        if (number.signum() < 0 || number.bitLength() > 8 * size) {
            throw new IllegalArgumentException("A number is negative or has more than " + size + " bytes");
        }
        byte[] digits = unsigned(number.toByteArray());
        return join(new byte[size - digits.length], digits);
    }

    public static String toHex(byte[] bytes) {
        StringBuilder text = new StringBuilder();
        for (byte one : bytes) {
            text.append(Character.forDigit(one >> 4 & 15, 16)).append(Character.forDigit(one & 15, 16));
        }
        return text.toString();
    }

    public static byte[] fromHex(String text) {
        byte[] bytes = new byte[text.length() / 2];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) Integer.parseInt(text.substring(2 * i, 2 * i + 2), 16);
        }
        return bytes;
    }
}
