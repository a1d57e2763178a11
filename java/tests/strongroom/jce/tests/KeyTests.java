package strongroom.jce.tests;

import static strongroom.jce.tests.Checks.bytes;
import static strongroom.jce.tests.Checks.check;
import static strongroom.jce.tests.Checks.refused;
import static strongroom.jce.tests.Checks.same;

import com.amazonaws.cloudhsm.jce.jni.exception.AddAttributeException;
import com.amazonaws.cloudhsm.jce.jni.exception.AttributeException;
import com.amazonaws.cloudhsm.jce.jni.exception.KeyUsageException;
import com.amazonaws.cloudhsm.jce.provider.AesCmacKdfFixedInputData;
import com.amazonaws.cloudhsm.jce.provider.AesCmacKdfParameterSpec;
import com.amazonaws.cloudhsm.jce.provider.attributes.EcParams;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttribute;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributePermissiveProfile;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMap;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyPairAttributesMap;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyPairAttributesMapBuilder;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyType;
import com.amazonaws.cloudhsm.jce.provider.spec.EcdhWithX963KdfParamSpec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.NotSerializableException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.InvalidParameterException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.SignatureException;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.interfaces.RSAPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.KeySpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.KeyAgreement;
import javax.crypto.KeyGenerator;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.SecretKeySpec;
import javax.security.auth.Destroyable;
import strongroom.jce.encoding.Bytes;

/** Generating, importing, deriving, extracting and destroying keys. */
final class KeyTests {
    private KeyTests() {}

    public static void A_public_key_equals_the_same_key_of_the_JDK() throws Exception {
        for (PublicKey key : Arrays.asList(Hsm.rsa.getPublic(), Hsm.ec(EcParams.EC_CURVE_PRIME256).getPublic())) {
            same(key, Hsm.inSoftware(key));
            same(Hsm.inSoftware(key), key);
            same(Hsm.inSoftware(key).hashCode(), key.hashCode());
        }
    }

    public static void SecureRandom_works_after_deserialization() throws Exception {
        ByteArrayOutputStream stored = new ByteArrayOutputStream();
        new ObjectOutputStream(stored).writeObject(SecureRandom.getInstance("AES-CTR-DRBG"));
        SecureRandom copy = (SecureRandom) new ObjectInputStream(new ByteArrayInputStream(stored.toByteArray())).readObject();
        check(copy.nextLong() != copy.nextLong(), "random numbers");
    }

    public static void Hmac_accepts_an_AES_key_that_may_sign() throws Exception {
        for (String algorithm : "HmacSHA1 HmacSHA224 HmacSHA256 HmacSHA384 HmacSHA512".split(" ")) {
            same(Hsm.mac(algorithm, new SecretKeySpec(bytes(32), algorithm)), Hsm.mac(algorithm, Hsm.imported("AES", bytes(32))));
        }
        refused(KeyUsageException.class, "usage attribute", () -> Hsm.mac("HmacSHA256", Hsm.secret("AES", KeyAttribute.SIGN, false)));
    }

    public static void Attributes_of_a_pair_can_be_set_one_at_a_time() {
        KeyAttributesMap common = Hsm.attributes(KeyAttribute.TOKEN, true);
        KeyPairAttributesMap pair = new KeyPairAttributesMapBuilder()
                .withPublic(KeyAttribute.LABEL, "public").withPublic(common).withPrivate(common).withPrivate(KeyAttribute.TOKEN, false).build();
        pair.putPublic(KeyAttribute.ID, "id");
        pair.putPrivate(KeyAttribute.LABEL, "private");
        KeyAttribute[] names = {KeyAttribute.LABEL, KeyAttribute.TOKEN, KeyAttribute.ID};
        same(new Object[] {"public", true, "id"}, Arrays.stream(names).map(pair.getPublic()::get).toArray());
        same(new Object[] {"private", false, null}, Arrays.stream(names).map(pair.getPrivate()::get).toArray());
        same(true, common.get(KeyAttribute.TOKEN));
    }

    public static void Generators_make_session_keys_of_the_requested_size() throws Exception {
        KeyGenerator generator = KeyGenerator.getInstance("AES", Hsm.NAME);
        generator.init(192);
        SecretKey key = generator.generateKey();
        check(Hsm.store().getKeys(Hsm.attributes(KeyAttribute.SIZE, 192, KeyAttribute.TOKEN, false, KeyAttribute.LOCAL, true)).contains(key), "a session key");
        refused(InvalidParameterException.class, "128, 192 or 256", () -> generator.init(100));
        refused(InvalidAlgorithmParameterException.class, "multiple of 8", () -> Hsm.secret("GenericSecret", KeyAttribute.SIZE, 100));
        KeyPairGenerator pairs = KeyPairGenerator.getInstance("EC", Hsm.NAME);
        pairs.initialize(384);
        same(384, ((ECPrivateKey) pairs.generateKeyPair().getPrivate()).getParams().getOrder().bitLength());
        refused(InvalidAlgorithmParameterException.class, "", () -> pairs.initialize(new ECGenParameterSpec("unknown")));
        same(2048, ((RSAPrivateKey) Hsm.rsa.getPrivate()).getModulus().bitLength());
        same("SunJCE", KeyGenerator.getInstance("AES").getProvider().getName());
    }

    public static void Attributes_are_checked_and_enforced() throws Exception {
        KeyAttributesMap map = new KeyAttributesMap(KeyAttributePermissiveProfile.KEY_CREATION);
        same(null, map.put(KeyAttribute.LABEL, "one"));
        same("one", map.put(KeyAttribute.LABEL, "two"));
        refused(AddAttributeException.class, "TOKEN takes Boolean", () -> map.put(KeyAttribute.TOKEN, "yes"));
        refused(AddAttributeException.class, "LOCAL", () -> map.put(KeyAttribute.LOCAL, true));
        refused(AttributeException.class, "required", () -> Hsm.pair("RSA", Hsm.attributes(), Hsm.attributes()));
        refused(InvalidAlgorithmParameterException.class, "KEY_TYPE", () -> Hsm.secret("AES", KeyAttribute.KEY_TYPE, KeyType.RSA));
        SecretKey key = Hsm.secret("HmacSHA256", KeyAttribute.SIGN, false);
        refused(KeyUsageException.class, "usage attribute", () -> Hsm.mac("HmacSHA256", key));
        KeyPair pair = Hsm.ec(EcParams.EC_CURVE_PRIME256, KeyAttribute.SIGN, false);
        Exception unsigned = refused(SignatureException.class, "usage attribute", () -> Hsm.checkPair("SHA256withECDSA", pair.getPrivate(), pair.getPublic()));
        same(KeyUsageException.class, unsigned.getCause().getClass());
    }

    public static void Rsa_keys_are_imported_in_every_form() throws Exception {
        Hsm.FIRST.shell("openssl genrsa 2048 | openssl pkcs8 -topk8 -nocrypt -outform der -out rsa.der");
        KeyFactory software = KeyFactory.getInstance("RSA");
        RSAPrivateCrtKey key = (RSAPrivateCrtKey) software.generatePrivate(new PKCS8EncodedKeySpec(Files.readAllBytes(Paths.get("rsa.der"))));
        KeyPair pair = new KeyPair(software.generatePublic(new RSAPublicKeySpec(key.getModulus(), key.getPublicExponent())), key);
        KeyFactory factory = KeyFactory.getInstance("RSA", Hsm.NAME);
        KeySpec parts = Hsm.attributes(
                KeyAttribute.MODULUS, key.getModulus().toByteArray(), KeyAttribute.PUBLIC_EXPONENT, key.getPublicExponent().toByteArray(),
                KeyAttribute.PRIVATE_EXPONENT, key.getPrivateExponent().toByteArray(), KeyAttribute.CRT_COEFFICIENT, key.getCrtCoefficient().toByteArray(),
                KeyAttribute.PRIME_P, key.getPrimeP().toByteArray(), KeyAttribute.PRIME_EXPONENT_P, key.getPrimeExponentP().toByteArray(),
                KeyAttribute.PRIME_Q, key.getPrimeQ().toByteArray(), KeyAttribute.PRIME_EXPONENT_Q, key.getPrimeExponentQ().toByteArray());
        for (KeySpec spec : Arrays.asList(parts, new PKCS8EncodedKeySpec(key.getEncoded()), software.getKeySpec(key, RSAPrivateCrtKeySpec.class))) {
            Hsm.checkPair("SHA256withRSA", (RSAPrivateKey) factory.generatePrivate(spec), pair.getPublic());
        }
        Hsm.checkPair("SHA256withRSA", (PrivateKey) factory.translateKey(key), pair.getPublic());
        PublicKey imported = factory.generatePublic(new RSAPublicKeySpec(key.getModulus(), key.getPublicExponent()));
        same(pair.getPublic().getEncoded(), imported.getEncoded());
        same(key.getModulus(), factory.getKeySpec(imported, RSAPublicKeySpec.class).getModulus());
        refused(InvalidKeySpecException.class, "Cannot read", () -> factory.generatePrivate(new PKCS8EncodedKeySpec(bytes(40))));
    }

    public static void Ec_and_Ed25519_keys_are_imported_in_every_form() throws Exception {
        KeyPair pair = KeyPairGenerator.getInstance("EC").generateKeyPair();
        ECPrivateKey key = (ECPrivateKey) pair.getPrivate();
        ECPoint point = ((ECPublicKey) pair.getPublic()).getW();
        KeyFactory factory = KeyFactory.getInstance("EC", Hsm.NAME);
        KeySpec parts = Hsm.attributes(KeyAttribute.EC_PARAMS, key.getParams(), KeyAttribute.VALUE, key.getS().toByteArray());
        for (KeySpec spec : Arrays.asList(parts, new ECPrivateKeySpec(key.getS(), key.getParams()), new PKCS8EncodedKeySpec(key.getEncoded()))) {
            Hsm.checkPair("SHA256withECDSA", (ECPrivateKey) factory.generatePrivate(spec), pair.getPublic());
        }
        same(point, ((ECPublicKey) factory.generatePublic(new ECPublicKeySpec(point, key.getParams()))).getW());
        same(point, ((ECPublicKey) factory.generatePublic(Hsm.attributes(KeyAttribute.EC_PARAMS, key.getParams(), KeyAttribute.EC_POINT, point))).getW());
        KeySpec offCurve = new ECPublicKeySpec(new ECPoint(BigInteger.ONE, BigInteger.ONE), key.getParams());
        refused(InvalidKeySpecException.class, "Cannot import", () -> factory.generatePublic(offCurve));

        // Java 8 can't generate this key in software.
        Hsm.FIRST.shell("openssl genpkey -algorithm ed25519 -outform der -out ed.der; openssl pkey -inform der -in ed.der -pubout -outform der -out ed.pub");
        byte[] info = Files.readAllBytes(Paths.get("ed.pub"));
        PublicKey edwards = KeyFactory.getInstance("Ed25519").generatePublic(new X509EncodedKeySpec(info));
        KeyFactory edFactory = KeyFactory.getInstance("Ed25519", Hsm.NAME);
        byte[] pkcs8 = Files.readAllBytes(Paths.get("ed.der"));
        Hsm.checkPair("Ed25519", edFactory.generatePrivate(new PKCS8EncodedKeySpec(pkcs8)), edwards);
        PublicKey imported = edFactory.generatePublic(Hsm.attributes(KeyAttribute.EC_POINT, info));
        Hsm.checkPair("Ed25519", edFactory.generatePrivate(Hsm.attributes(KeyAttribute.VALUE, pkcs8)), imported);
        for (int size = 0; size < pkcs8.length; size++) {
            KeySpec cut = new PKCS8EncodedKeySpec(Arrays.copyOf(pkcs8, size));
            refused(InvalidKeySpecException.class, "malformed", () -> edFactory.generatePrivate(cut));
        }
    }

    public static void Macs_equal_those_of_the_JDK_and_of_RFC_4493() throws Exception {
        SecretKey key = SecretKeyFactory.getInstance("GenericSecret", Hsm.NAME).generateSecret(new SecretKeySpec(bytes(40), "GenericSecret"));
        for (String algorithm : "HmacSHA1 HmacSHA224 HmacSHA256 HmacSHA384 HmacSHA512".split(" ")) {
            same(Hsm.mac(algorithm, new SecretKeySpec(bytes(40), algorithm)), Hsm.mac(algorithm, key));
        }
        Mac cmac = Mac.getInstance("AESCMAC", Hsm.NAME);
        cmac.init(Hsm.imported("AES", Bytes.fromHex("2b7e151628aed2a6abf7158809cf4f3c")));
        same("bb1d6929e95937287fa37d129b756746", Bytes.toHex(cmac.doFinal()));
        refused(InvalidKeyException.class, "translateKey", () -> cmac.init(new SecretKeySpec(bytes(16), "AES")));
        refused(InvalidKeyException.class, "type AES", () -> cmac.init(key));
    }

    public static void Cmac_derivation_puts_the_counter_between_prefix_and_suffix() throws Exception {
        SecretKey base = Hsm.secret("AES", KeyAttribute.DERIVE, true);
        Mac cmac = Mac.getInstance("AESCMAC", Hsm.NAME);
        cmac.init(base);
        byte[] expected = cmac.doFinal(Bytes.join(bytes(3), new byte[] {0, 1}, bytes(5)));
        KeySpec spec = new AesCmacKdfParameterSpec(Hsm.attributes(KeyAttribute.SIZE, 128), new AesCmacKdfFixedInputData(16, bytes(3), bytes(5)), base);
        same(Hsm.mac("HmacSHA1", new SecretKeySpec(expected, "HmacSHA1")), Hsm.mac("HmacSHA1", SecretKeyFactory.getInstance("GenericSecret", Hsm.NAME).generateSecret(spec)));
        KeySpec triple = new AesCmacKdfParameterSpec(Hsm.attributes(KeyAttribute.SIZE, 192), new AesCmacKdfFixedInputData(8, null, bytes(27)), base);
        Cipher cipher = Cipher.getInstance("DESede/ECB/NoPadding", Hsm.NAME);
        cipher.init(Cipher.ENCRYPT_MODE, SecretKeyFactory.getInstance("DESede", Hsm.NAME).generateSecret(triple));
        same(8, cipher.doFinal(bytes(8)).length);
    }

    public static void Agreement_derives_the_key_of_X9_63() throws Exception {
        KeyPair own = Hsm.ec(EcParams.EC_CURVE_PRIME256, KeyAttribute.DERIVE, true);
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        KeyPair other = generator.generateKeyPair();
        KeyAgreement reference = KeyAgreement.getInstance("ECDH");
        reference.init(other.getPrivate());
        reference.doPhase(own.getPublic(), true);
        byte[] expected = MessageDigest.getInstance("SHA-256", Hsm.NAME).digest(Bytes.join(reference.generateSecret(), new byte[] {0, 0, 0, 1}, bytes(9)));
        KeyAgreement agreement = KeyAgreement.getInstance("ECDHwithX963SHA256KDF", Hsm.NAME);
        agreement.init(own.getPrivate(), new EcdhWithX963KdfParamSpec(bytes(9), Hsm.attributes(KeyAttribute.SIZE, 256)));
        agreement.doPhase(other.getPublic(), true);
        same(Hsm.mac("AESCMAC", Hsm.imported("AES", expected)), Hsm.mac("AESCMAC", agreement.generateSecret("AES")));
    }

    public static void Keys_are_readable_only_if_configured_and_extractable() throws Exception {
        same(null, Hsm.imported("AES", bytes(32)).getEncoded());
        same(null, Hsm.rsa.getPrivate().getFormat());
        same(null, ((RSAPrivateKey) Hsm.rsa.getPrivate()).getPrivateExponent());
        Hsm.FIRST.shell("cp \"$1\" open.cfg; configure-jce --config-file open.cfg --enable-clear-key-extraction-in-software", Hsm.CONFIGURATION);
        Provider open = Hsm.implicit("open.cfg", Hsm.PASSWORD);
        same(bytes(32), SecretKeyFactory.getInstance("AES", open).translateKey(new SecretKeySpec(bytes(32), "AES")).getEncoded());
        same(null, Hsm.secret(open, "AES", KeyAttribute.EXTRACTABLE, false).getEncoded());
        same(null, Hsm.secret(open, "AES", KeyAttribute.WRAP_WITH_TRUSTED, true).getEncoded());
        ECPrivateKey key = (ECPrivateKey) KeyPairGenerator.getInstance("EC").generateKeyPair().getPrivate();
        same(key.getS(), ((ECPrivateKey) KeyFactory.getInstance("EC", open).translateKey(key)).getS());
        String text = new String(Files.readAllBytes(Paths.get("open.cfg")), "UTF-8");
        for (String encoding : new String[] {"UTF-8", "UTF-16LE", "UTF-16BE"}) {
            Files.write(Paths.get("marked.cfg"), ("\uFEFF" + text).getBytes(encoding));
            same(32, Hsm.secret(Hsm.implicit("marked.cfg", Hsm.PASSWORD), "AES", KeyAttribute.EXTRACTABLE, true).getEncoded().length);
        }
    }

    public static void Destroy_deletes_a_persistent_key() throws Exception {
        SecretKey key = Hsm.secret("AES", KeyAttribute.LABEL, "doomed", KeyAttribute.TOKEN, true);
        refused(NotSerializableException.class, "label", () -> new ObjectOutputStream(new ByteArrayOutputStream()).writeObject(key));
        Key found = Hsm.store().getKey("doomed", null);
        same(key, found);
        ((Destroyable) found).destroy();
        check(((Destroyable) found).isDestroyed(), "a destroyed key");
        same(null, Hsm.store().getKey("doomed", null));
        refused(KeyUsageException.class, "Key not found", () -> Hsm.mac("AESCMAC", key));
    }

    public static void Random_fills_arrays_of_any_length() throws Exception {
        SecureRandom random = SecureRandom.getInstance("AES-CTR-DRBG", Hsm.NAME);
        random.nextBytes(new byte[0]);
        byte[] many = new byte[2 << 20];
        random.nextBytes(many);
        check(!Arrays.equals(new byte[16], Arrays.copyOfRange(many, many.length - 16, many.length)), "random bytes at the end");
    }
}
