import com.amazonaws.cloudhsm.jce.provider.CloudHsmProvider;
import java.security.Key;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Scanner;
import javax.security.auth.login.FailedLoginException;

/** Signs through the JCE provider. ../probe/signers.py describes the commands. */
public final class Signer {
    private final Map<String, Key> keys = new HashMap<>();
    private CloudHsmProvider provider;

    private Signer() {}

    public static void main(String[] arguments) {
        Signer signer = new Signer();
        for (Scanner lines = new Scanner(System.in); lines.hasNextLine(); ) {
            String[] words = lines.nextLine().split(" ");
            try {
                System.out.println(words[0].equals("login") ? signer.logIn(words[1], words[2].split(":", 2)) : signer.sign(words[1]));
            } catch (Exception e) {
                System.out.println((e instanceof FailedLoginException ? "denied " : "unavailable ") + e.toString().replace('\n', ' '));
            }
        }
    }

    private String logIn(String configuration, String[] pin) throws Exception {
        System.setProperty("strongroom.jce.config", configuration);
        System.setProperty("HSM_USER", pin[0]);
        System.setProperty("HSM_PASSWORD", pin[1]);
        provider = new CloudHsmProvider();
        return "ok";
    }

    private String sign(String label) throws Exception {
        if (keys.get(label) == null) {
            KeyStore store = KeyStore.getInstance("CloudHSM", provider);
            store.load(null, null);
            keys.put(label, store.getKey(label, null));
        }
        if (!(keys.get(label) instanceof PrivateKey key)) {
            return "denied no such key";
        }
        Signature signature = Signature.getInstance("NONEwithECDSAinP1363Format", provider);
        signature.initSign(key);
        signature.update(new byte[32]);
        return "ok " + HexFormat.of().formatHex(signature.sign());
    }
}
