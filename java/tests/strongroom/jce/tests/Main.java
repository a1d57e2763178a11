package strongroom.jce.tests;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Comparator;

/** Runs the public static methods of the test classes. An argument selects those whose names contain it. */
public final class Main {
    private static final Class<?>[] SUITES = {
        KeyTests.class, SignatureTests.class, CipherTests.class, WrappingTests.class, KeyStoreTests.class, SelectionTests.class,
        LoginTests.class, ToolTests.class, LoadTests.class,
    };

    private Main() {}

    public static void main(String[] arguments) throws Exception {
        Hsm.prepare();
        int passed = 0;
        int failed = 0;
        for (Class<?> suite : SUITES) {
            Method[] tests = suite.getDeclaredMethods();
            Arrays.sort(tests, Comparator.comparing(Method::getName));
            for (Method test : tests) {
                String name = suite.getSimpleName() + "." + test.getName();
                if (!Modifier.isPublic(test.getModifiers()) || !name.contains(arguments[0])) {
                    continue;
                }
                long began = System.nanoTime();
                try {
                    test.invoke(null);
                    System.out.printf("ok %s (%d ms)%n", name, (System.nanoTime() - began) / 1_000_000);
                    passed++;
                } catch (InvocationTargetException e) {
                    System.out.println("FAIL " + name + ": " + e.getCause());
                    e.getCause().printStackTrace(System.out);
                    failed++;
                }
            }
        }
        System.out.println(passed + " passed, " + failed + " failed");
        System.exit(failed == 0 && passed > 0 ? 0 : 1);
    }
}
