import com.amazonaws.cloudhsm.jce.provider.CloudHsmProvider;
import java.security.KeyStore;
import java.security.Security;
import java.util.Collections;

/** Logs in with HSM_USER and HSM_PASSWORD, and prints "ready". After a line of input, it prints the number of aliases. */
public final class ListKeys {
    private ListKeys() {}

    public static void main(String[] arguments) throws Exception {
        Security.addProvider(new CloudHsmProvider());
        KeyStore store = KeyStore.getInstance("CloudHSM");
        store.load(null, null);
        System.out.println("ready");
        System.in.read();
        System.out.println(Collections.list(store.aliases()).size());
        System.in.read();
    }
}
