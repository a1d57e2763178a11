package strongroom.jce.tests;

import static strongroom.jce.tests.Checks.bytes;
import static strongroom.jce.tests.Checks.check;
import static strongroom.jce.tests.Checks.refused;
import static strongroom.jce.tests.Checks.same;

import com.amazonaws.cloudhsm.jce.provider.attributes.EcParams;
import java.security.Key;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Provider;
import java.security.Security;
import java.security.Signature;
import java.security.interfaces.RSAPrivateKey;
import javax.crypto.BadPaddingException;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;

/** Programs that name no provider, so that Java selects one. */
final class SelectionTests {
    private static final String OAEP = "RSA/ECB/OAEPWithSHA-256AndMGF1Padding";

    private SelectionTests() {}

    public static void Keys_work_with_Bouncy_Castle_in_any_position() throws Exception {
        Provider castle = bouncyCastle();
        KeyPair ec = Hsm.ec(EcParams.EC_CURVE_PRIME256);
        KeyPair edwards = KeyPairGenerator.getInstance("Ed25519", Hsm.NAME).generateKeyPair();
        Key aes = Hsm.secret("AES");
        byte[][] codes = {Hsm.mac("HmacSHA256", aes), Hsm.mac("AESCMAC", aes)};
        int last = Security.getProviders().length;
        for (int position : new int[] {1, last, last + 1}) {
            Security.insertProviderAt(castle, position);
            try {
                Hsm.checkPair("SHA256withRSA", Hsm.rsa.getPrivate(), Hsm.rsa.getPublic());
                Hsm.checkPair("SHA256withRSAandMGF1", Hsm.rsa.getPrivate(), Hsm.rsa.getPublic());
                Hsm.checkPair("SHA256withECDSA", ec.getPrivate(), ec.getPublic());
                Hsm.checkPair("Ed25519", edwards.getPrivate(), edwards.getPublic());
                for (String name : new String[] {OAEP, "RSA/ECB/PKCS1Padding", "RSA/None/OAEPWithSHA256AndMGF1Padding"}) {
                    roundTrip(name, Hsm.rsa.getPublic(), Hsm.rsa.getPrivate());
                }
                roundTrip("AES", aes, aes);
                same(codes, new byte[][] {Hsm.mac("HmacSHA256", aes), Hsm.mac("AESCMAC", aes)});
                // At the front, Debian's Bouncy Castle breaks Java's TLS, also without this provider.
                if (position > 1) {
                    KeyStoreTests.A_TLS_server_uses_a_key_of_the_HSM();
                }
            } finally {
                Security.removeProvider(castle.getName());
            }
        }
        same(null, ((RSAPrivateKey) Hsm.rsa.getPrivate()).getPrivateExponent());
    }

    public static void Ecdsa_has_the_format_of_XML_signatures() throws Exception {
        KeyPair pair = Hsm.ec(EcParams.EC_CURVE_PRIME256);
        Provider castle = bouncyCastle();
        for (String hash : "SHA1 SHA224 SHA256 SHA384 SHA512".split(" ")) {
            Signature own = Signature.getInstance(hash + "withECDSAinP1363Format");
            byte[] signature = Hsm.sign(own, pair.getPrivate(), bytes(9));
            check(Hsm.verify(Signature.getInstance(hash + "withPLAIN-ECDSA", castle), pair.getPublic(), bytes(9), signature), "r and s joined");
            same(true, Hsm.verify(own, pair.getPublic(), bytes(9), signature));
            same(false, Hsm.verify(own, pair.getPublic(), bytes(9), bytes(63)));
        }
    }

    public static void Ciphers_decrypt_their_own_output() throws Exception {
        for (String name : new String[] {"RSA", OAEP, "RSA/ECB/OAEPWithSHA-512AndMGF1Padding", "RSA/ECB/OAEPPadding"}) {
            roundTrip(name, Hsm.rsa.getPublic(), Hsm.rsa.getPrivate());
        }
        for (String name : new String[] {"AES", "DESede"}) {
            roundTrip(name, new SecretKeySpec(bytes(24), name), Hsm.imported(name, bytes(24)));
        }
        byte[] ofSunJce = cipher(OAEP, Cipher.ENCRYPT_MODE, Hsm.rsa.getPublic()).doFinal(bytes(9));
        Cipher exact = CipherTests.cipher(OAEP, Hsm.NAME, Cipher.DECRYPT_MODE, Hsm.rsa.getPrivate(), CipherTests.oaep("SHA-256", new byte[0]));
        refused(BadPaddingException.class, "", () -> exact.doFinal(ofSunJce));
    }

    public static void Ciphers_unwrap_what_the_JDK_wraps() throws Exception {
        Key payload = new SecretKeySpec(bytes(32), "AES");
        boolean isJava8 = System.getProperty("java.version").startsWith("1.8");
        for (String name : (OAEP + " AESWrap" + (isJava8 ? "" : " AES/KW/NoPadding AES/KWP/NoPadding")).split(" ")) {
            byte[] wrapped = cipher(name, Cipher.WRAP_MODE, name.equals(OAEP) ? Hsm.rsa.getPublic() : new SecretKeySpec(bytes(16), "AES")).wrap(payload);
            Cipher unwrapping = cipher(name, Cipher.UNWRAP_MODE, name.equals(OAEP) ? Hsm.rsa.getPrivate() : Hsm.imported("AES", bytes(16)));
            same(Hsm.mac("HmacSHA256", payload), Hsm.mac("HmacSHA256", unwrapping.unwrap(wrapped, "AES", Cipher.SECRET_KEY)));
        }
    }

    private static Provider bouncyCastle() throws Exception {
        return (Provider) Class.forName("org.bouncycastle.jce.provider.BouncyCastleProvider").getConstructor().newInstance();
    }

    private static void roundTrip(String name, Key encrypting, Key decrypting) throws Exception {
        same(bytes(9), cipher(name, Cipher.DECRYPT_MODE, decrypting).doFinal(cipher(name, Cipher.ENCRYPT_MODE, encrypting).doFinal(bytes(9))));
    }

    private static Cipher cipher(String name, int mode, Key key) throws Exception {
        Cipher cipher = Cipher.getInstance(name);
        cipher.init(mode, key);
        return cipher;
    }
}
