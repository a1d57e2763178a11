package strongroom.jce.tests;

import java.util.Arrays;
import java.util.Objects;
import java.util.Random;

/** Assertions and test data. */
final class Checks {
    interface Action {
        void run() throws Exception;
    }

    private Checks() {}

    static void check(boolean condition, String expectation) {
        if (!condition) {
            throw new AssertionError("expected: " + expectation);
        }
    }

    static void same(Object expected, Object actual) {
        check(Objects.deepEquals(expected, actual), Arrays.deepToString(new Object[] {expected}) + ", but got " + Arrays.deepToString(new Object[] {actual}));
    }

    /** Checks the exception's type and a part of its message. */
    static <T extends Exception> T refused(Class<T> type, String text, Action action) {
        try {
            action.run();
        } catch (Exception e) {
            if (type.isInstance(e) && String.valueOf(e.getMessage()).contains(text)) {
                return type.cast(e);
            }
            throw new AssertionError("expected: " + type.getName() + " with \"" + text + "\", but got " + e, e);
        }
        throw new AssertionError("expected: " + type.getName());
    }

    static byte[] bytes(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return bytes;
    }
}
