package strongroom.jce.tests;

import static strongroom.jce.tests.Checks.bytes;
import static strongroom.jce.tests.Checks.refused;
import static strongroom.jce.tests.Checks.same;

import com.amazonaws.cloudhsm.jce.provider.attributes.EcParams;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttribute;
import com.amazonaws.cloudhsm.jce.provider.spec.GCMUnwrapKeySpec;
import com.amazonaws.cloudhsm.jce.provider.spec.IvUnwrapKeySpec;
import com.amazonaws.cloudhsm.jce.provider.spec.OAEPUnwrapKeySpec;
import java.security.GeneralSecurityException;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.Key;
import java.security.KeyPair;
import java.security.PrivateKey;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.OAEPParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import javax.security.auth.Destroyable;

/** Wrapping and unwrapping. */
final class WrappingTests {
    private WrappingTests() {}

    public static void Every_cipher_unwraps_what_it_wraps() throws Exception {
        SecretKey aes = Hsm.secret("AES");
        SecretKey payload = Hsm.secret("HmacSHA1", KeyAttribute.SIZE, 192);
        for (String name : ("AES/GCM/NoPadding AESWrap/ECB/NoPadding AESWrap/ECB/ZeroPadding AESWrap/ECB/PKCS5Padding RSA/ECB/PKCS1Padding "
                + "RSA/ECB/OAEPWithSHA-256ANDMGF1Padding RSAAESWrap/ECB/OAEPWithSHA-1ANDMGF1Padding").split(" ")) {
            boolean isGcm = name.contains("GCM");
            Key wrapping = name.startsWith("RSA") ? Hsm.rsa.getPublic() : aes;
            Cipher cipher = CipherTests.cipher(name, Hsm.NAME, Cipher.WRAP_MODE, wrapping, isGcm ? new GCMParameterSpec(128, new byte[0]) : null);
            byte[] wrapped = cipher.wrap(payload);
            cipher.init(Cipher.UNWRAP_MODE, name.startsWith("RSA") ? Hsm.rsa.getPrivate() : aes, isGcm ? new GCMParameterSpec(128, cipher.getIV()) : null);
            Key unwrapped = cipher.unwrap(wrapped, "HmacSHA1", Cipher.SECRET_KEY);
            same(Hsm.mac("HmacSHA1", payload), Hsm.mac("HmacSHA1", unwrapped));
            ((Destroyable) unwrapped).destroy();
            wrapped[wrapped.length - 1] ^= 1;
            // With PKCS#1, the HSM continues with a random key.
            if (!name.contains("PKCS1")) {
                refused(InvalidKeyException.class, "Cannot unwrap", () -> cipher.unwrap(wrapped, "HmacSHA1", Cipher.SECRET_KEY));
            }
        }
    }

    public static void Key_wrap_agrees_with_the_JDK_for_data_and_for_its_keys() throws Exception {
        Key software = new SecretKeySpec(bytes(16), "AES");
        Key stored = Hsm.imported("AES", bytes(16));
        boolean isJava8 = System.getProperty("java.version").startsWith("1.8");
        for (String name : (isJava8 ? "AESWrap" : "AESWrap AES/KW/NoPadding AES/KWP/NoPadding").split(" ")) {
            for (Key payload : new Key[] {new SecretKeySpec(bytes(32), "AES"), new SecretKeySpec(bytes(64), "ChaCha20")}) {
                byte[] expected = CipherTests.cipher(name, "SunJCE", Cipher.WRAP_MODE, software, null).wrap(payload);
                same(expected, CipherTests.cipher(name, Hsm.NAME, Cipher.WRAP_MODE, stored, null).wrap(payload));
                same(expected, CipherTests.cipher(name, Hsm.NAME, Cipher.ENCRYPT_MODE, stored, null).doFinal(payload.getEncoded()));
                Cipher decrypting = CipherTests.cipher(name, Hsm.NAME, Cipher.DECRYPT_MODE, stored, null);
                same(payload.getEncoded(), decrypting.doFinal(expected));
                expected[0] ^= 1;
                refused(GeneralSecurityException.class, "", () -> decrypting.doFinal(expected));
            }
        }
    }

    public static void Private_keys_are_wrapped_unless_they_are_not_extractable() throws Exception {
        SecretKey aes = Hsm.secret("AES");
        Cipher wrapping = CipherTests.cipher("AESWrap/ECB/ZeroPadding", Hsm.NAME, Cipher.WRAP_MODE, aes, null);
        Cipher unwrapping = CipherTests.cipher("AESWrap/ECB/ZeroPadding", Hsm.NAME, Cipher.UNWRAP_MODE, aes, Hsm.attributes(KeyAttribute.EXTRACTABLE, false));
        KeyPair pair = Hsm.ec(EcParams.EC_CURVE_PRIME384);
        PrivateKey unwrapped = (PrivateKey) unwrapping.unwrap(wrapping.wrap(pair.getPrivate()), "EC", Cipher.PRIVATE_KEY);
        Hsm.checkPair("SHA384withECDSA", unwrapped, pair.getPublic());
        refused(InvalidKeyException.class, "CKA_EXTRACTABLE", () -> wrapping.wrap(unwrapped));
        refused(UnsupportedOperationException.class, "AESWrap", () -> CipherTests.cipher("AES/CBC/NoPadding", Hsm.NAME, Cipher.UNWRAP_MODE, aes, null));
    }

    public static void IvUnwrapKeySpec_is_refused_because_only_CBC_would_take_it() throws Exception {
        SecretKey aes = Hsm.secret("AES");
        IvUnwrapKeySpec spec = new IvUnwrapKeySpec(new IvParameterSpec(bytes(16)), Hsm.attributes(KeyAttribute.LABEL, "by CBC"));
        refused(UnsupportedOperationException.class, "Use AESWrap", () -> CipherTests.cipher("AES/CBC/NoPadding", Hsm.NAME, Cipher.UNWRAP_MODE, aes, spec));
        refused(InvalidAlgorithmParameterException.class, "no parameters", () -> CipherTests.cipher("AESWrap/ECB/NoPadding", Hsm.NAME, Cipher.UNWRAP_MODE, aes, spec));
    }

    public static void A_key_that_the_JDK_wraps_gets_the_given_attributes() throws Exception {
        SecretKey key = new SecretKeySpec(bytes(32), "AES");
        OAEPParameterSpec oaep = CipherTests.oaep("SHA-256", new byte[0]);
        byte[] wrapped = CipherTests.cipher("RSA/ECB/OAEPPadding", "SunJCE", Cipher.WRAP_MODE, Hsm.rsa.getPublic(), oaep).wrap(key);
        OAEPUnwrapKeySpec spec = new OAEPUnwrapKeySpec(oaep, Hsm.attributes(KeyAttribute.LABEL, "by OAEP"));
        CipherTests.cipher("RSA/ECB/OAEPWithSHA-256ANDMGF1Padding", Hsm.NAME, Cipher.UNWRAP_MODE, Hsm.rsa.getPrivate(), spec).unwrap(wrapped, "AES", Cipher.SECRET_KEY);
        GCMParameterSpec gcm = new GCMParameterSpec(128, bytes(16));
        wrapped = CipherTests.cipher("AES/GCM/NoPadding", "SunJCE", Cipher.ENCRYPT_MODE, key, gcm).doFinal(bytes(32));
        GCMUnwrapKeySpec gcmSpec = new GCMUnwrapKeySpec(gcm, Hsm.attributes(KeyAttribute.LABEL, "by GCM"));
        CipherTests.cipher("AES/GCM/NoPadding", Hsm.NAME, Cipher.UNWRAP_MODE, Hsm.store().getKey("by OAEP", null), gcmSpec).unwrap(wrapped, "AES", Cipher.SECRET_KEY);
        same(Hsm.mac("AESCMAC", Hsm.imported("AES", bytes(32))), Hsm.mac("AESCMAC", Hsm.store().getKey("by GCM", null)));
    }
}
