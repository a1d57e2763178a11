namespace Strongroom.EndToEnd.Tests.Java;

/// <summary>A Java program that makes keys without naming their uses, and then uses each in every way that suits its kind.</summary>
internal static class JavaUses
{
    public const string Source = """
        import java.security.*;
        import java.security.spec.*;
        import java.util.Arrays;
        import javax.crypto.*;
        import javax.crypto.spec.*;

        public class Uses {
            public static void main(String[] args) throws Exception {
                Provider hsm = Security.getProvider("SunPKCS11").configure(args[0]);
                Security.addProvider(hsm);
                KeyStore store = KeyStore.getInstance("PKCS11", hsm);
                store.load(null, System.getenv("STRONGROOM_PIN").toCharArray());
                byte[] data = "sixteen bytes...".getBytes();

                KeyPairGenerator rsaGenerator = KeyPairGenerator.getInstance("RSA", hsm);
                rsaGenerator.initialize(2048);
                KeyPair rsa = rsaGenerator.generateKeyPair();
                KeyPairGenerator ecGenerator = KeyPairGenerator.getInstance("EC", hsm);
                ecGenerator.initialize(new ECGenParameterSpec("secp256r1"));
                KeyPair ec = ecGenerator.generateKeyPair(), peer = ecGenerator.generateKeyPair();
                KeyGenerator aesGenerator = KeyGenerator.getInstance("AES", hsm);
                aesGenerator.init(256);
                SecretKey aes = aesGenerator.generateKey();

                check("RSA signs", signs("SHA256withRSA", hsm, rsa, data));
                check("EC signs", signs("SHA256withECDSA", hsm, ec, data));
                check("RSA decrypts", Arrays.equals(data, decrypts("RSA/ECB/PKCS1Padding", hsm, rsa.getPublic(), rsa.getPrivate(), data)));
                check("AES decrypts", Arrays.equals(data, decrypts("AES/CBC/PKCS5Padding", hsm, aes, aes, data)));

                Cipher wrap = Cipher.getInstance("RSA/ECB/PKCS1Padding", hsm);
                wrap.init(Cipher.WRAP_MODE, rsa.getPublic());
                byte[] wrapped = wrap.wrap(aes);
                wrap.init(Cipher.UNWRAP_MODE, rsa.getPrivate());
                Key unwrapped = wrap.unwrap(wrapped, "AES", Cipher.SECRET_KEY);
                check("RSA unwraps", Arrays.equals(data, decrypts("AES/CBC/PKCS5Padding", hsm, aes, unwrapped, data)));

                check("EC derives", Arrays.equals(agrees(hsm, ec.getPrivate(), peer.getPublic()), agrees(hsm, peer.getPrivate(), ec.getPublic())));
            }

            static boolean signs(String algorithm, Provider hsm, KeyPair pair, byte[] data) throws Exception {
                Signature signature = Signature.getInstance(algorithm, hsm);
                signature.initSign(pair.getPrivate());
                signature.update(data);
                byte[] signed = signature.sign();
                signature.initVerify(pair.getPublic());
                signature.update(data);
                return signature.verify(signed);
            }

            static byte[] decrypts(String algorithm, Provider hsm, Key encrypting, Key decrypting, byte[] data) throws Exception {
                Cipher cipher = Cipher.getInstance(algorithm, hsm);
                cipher.init(Cipher.ENCRYPT_MODE, encrypting);
                byte[] ciphertext = cipher.doFinal(data);
                cipher.init(Cipher.DECRYPT_MODE, decrypting, cipher.getParameters());
                return cipher.doFinal(ciphertext);
            }

            static byte[] agrees(Provider hsm, PrivateKey ours, PublicKey theirs) throws Exception {
                KeyAgreement agreement = KeyAgreement.getInstance("ECDH", hsm);
                agreement.init(ours);
                agreement.doPhase(theirs, true);
                return agreement.generateSecret();
            }

            static void check(String what, boolean works) {
                System.out.println(what + ": " + works);
            }
        }

        """;
}
