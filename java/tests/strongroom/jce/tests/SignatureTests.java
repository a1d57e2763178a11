package strongroom.jce.tests;

import static strongroom.jce.tests.Checks.bytes;
import static strongroom.jce.tests.Checks.check;
import static strongroom.jce.tests.Checks.refused;

import com.amazonaws.cloudhsm.jce.jni.MldsaAlgorithm;
import com.amazonaws.cloudhsm.jce.provider.attributes.EcParams;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttribute;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMap;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyType;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;

/** Signatures of the HSM are checked by the JDK, where it has the algorithm. */
final class SignatureTests {
    private static final String[] HASHES = {"SHA1", "SHA224", "SHA256", "SHA384", "SHA512"};

    private SignatureTests() {}

    public static void Rsa_and_Ecdsa_verify_in_the_JDK() throws Exception {
        for (String hash : HASHES) {
            signAndVerify(hash + "WithRSA", Hsm.rsa, 100_000);
            Hsm.checkPair(hash + "withRSA", Hsm.rsa.getPrivate(), Hsm.rsa.getPublic());
        }
        Hsm.checkPair("NONEwithRSA", Hsm.rsa.getPrivate(), Hsm.rsa.getPublic());
        for (byte[] curve : new byte[][] {EcParams.EC_CURVE_PRIME256, EcParams.EC_CURVE_PRIME384, EcParams.EC_CURVE_SECP521}) {
            KeyPair pair = Hsm.ec(curve);
            signAndVerify("NONEwithECDSA", pair, 32);
            for (String hash : HASHES) {
                Hsm.checkPair(hash + "withECDSA", pair.getPrivate(), pair.getPublic());
            }
        }
        signAndVerify("SHA256withECDSA", Hsm.ec(EcParams.EC_CURVE_SECP256), 0);
        signAndVerify("SHA512withECDSA", Hsm.ec(EcParams.EC_CURVE_SECP224), 10);
    }

    public static void Pss_uses_its_parameters() throws Exception {
        Signature reference = Signature.getInstance("RSASSA-PSS", "SunRsaSign");
        reference.setParameter(new PSSParameterSpec("SHA-384", "MGF1", MGF1ParameterSpec.SHA384, 48, 1));
        for (String name : new String[] {"SHA384withRSA/PSS", "SHA384withRSAandMGF1"}) {
            byte[] signature = Hsm.sign(Signature.getInstance(name, Hsm.NAME), Hsm.rsa.getPrivate(), bytes(9));
            check(Hsm.verify(reference, Hsm.rsa.getPublic(), bytes(9), signature), name);
        }
        PSSParameterSpec spec = new PSSParameterSpec("SHA-512", "MGF1", MGF1ParameterSpec.SHA512, 7, 1);
        Signature signer = Signature.getInstance("RSASSA-PSS", Hsm.NAME);
        signer.initSign(Hsm.rsa.getPrivate());
        signer.setParameter(spec);
        signer.update(bytes(9));
        reference.setParameter(spec);
        check(Hsm.verify(reference, Hsm.rsa.getPublic(), bytes(9), signer.sign()), "a salt of 7 bytes");
        refused(InvalidAlgorithmParameterException.class, "SHA512", () -> Signature.getInstance("SHA256withRSA/PSS", Hsm.NAME).setParameter(spec));
    }

    public static void Ed25519_and_MlDsa_sign_messages() throws Exception {
        KeyPair edwards = Hsm.pair("Ed25519", Hsm.attributes(), Hsm.attributes());
        Hsm.checkPair("Ed25519", edwards.getPrivate(), edwards.getPublic());
        signAndVerify("Ed25519ph", edwards, 100);
        KeyAttributesMap both = Hsm.attributes(KeyAttribute.KEY_TYPE, KeyType.MLDSA, KeyAttribute.MLDSA_ALGORITHM, MldsaAlgorithm.MlDsa87);
        KeyPair lattice = Hsm.pair("ML-DSA", both, both);
        signAndVerify("ML-DSA-87", lattice, 100);
        signAndVerify("ML-DSA-EXTERNAL-MU", lattice, 64);
        PublicKey imported = KeyFactory.getInstance("ML-DSA", Hsm.NAME).generatePublic(new X509EncodedKeySpec(lattice.getPublic().getEncoded()));
        signAndVerify("ML-DSA", new KeyPair(imported, lattice.getPrivate()), 0);
        refused(InvalidKeyException.class, "MlDsa44", () -> Signature.getInstance("ML-DSA-44", Hsm.NAME).initSign(lattice.getPrivate()));
    }

    public static void Verify_takes_a_public_key_of_the_JDK_and_refuses_other_encodings() throws Exception {
        KeyPair pair = KeyPairGenerator.getInstance("EC").generateKeyPair();
        byte[] signature = Hsm.sign(Signature.getInstance("SHA256withECDSA"), pair.getPrivate(), bytes(9));
        Signature verifier = Signature.getInstance("SHA256withECDSA", Hsm.NAME);
        check(Hsm.verify(verifier, pair.getPublic(), bytes(9), signature), "a valid signature");
        check(!Hsm.verify(verifier, pair.getPublic(), bytes(9), Arrays.copyOf(signature, signature.length + 1)), "no bytes after the signature");
        refused(SignatureException.class, "DER", () -> Hsm.verify(verifier, pair.getPublic(), bytes(9), Arrays.copyOf(signature, 20)));
        refused(InvalidKeyException.class, "not in the HSM", () -> verifier.initSign(pair.getPrivate()));
    }

    private static void signAndVerify(String algorithm, KeyPair pair, int size) throws Exception {
        Signature signature = Signature.getInstance(algorithm, Hsm.NAME);
        byte[] signed = Hsm.sign(signature, pair.getPrivate(), bytes(size));
        check(Hsm.verify(signature, pair.getPublic(), bytes(size), signed), algorithm + " to verify");
        signed[signed.length / 2 + 8] ^= 1;
        check(!Hsm.verify(signature, pair.getPublic(), bytes(size), signed), algorithm + " to refuse a changed signature");
    }
}
