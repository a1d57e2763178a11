package strongroom.jce.services;

import static strongroom.jce.library.Pkcs11.*;

import com.amazonaws.cloudhsm.jce.jni.MldsaAlgorithm;
import com.amazonaws.cloudhsm.jce.provider.CloudHsmProvider;
import java.security.InvalidParameterException;
import java.security.Key;
import java.security.Provider;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import strongroom.jce.ciphers.AesWrapCipher;
import strongroom.jce.ciphers.BlockCipher;
import strongroom.jce.ciphers.GcmCipher;
import strongroom.jce.ciphers.RsaCipher;
import strongroom.jce.encoding.Software;
import strongroom.jce.keys.KeyKind;
import strongroom.jce.keys.Keys;
import strongroom.jce.library.Hash;
import strongroom.jce.library.Mechanism;
import strongroom.jce.signatures.EcdsaSignature;
import strongroom.jce.signatures.MessageSignature;
import strongroom.jce.signatures.PlainEcdsaSignature;
import strongroom.jce.signatures.PssSignature;
import strongroom.jce.signatures.RsaSignature;
import strongroom.jce.store.HsmKeyStore;

/** All algorithms of the provider. */
public final class Services {
    private final Provider provider;
    private final Keys keys;
    private final Runnable requireConnected;
    private final List<Provider.Service> all = new ArrayList<>();

    /** {@code requireConnected} throws after the provider was disconnected. Other providers may still use its keys. */
    public Services(Provider provider, Keys keys, Runnable requireConnected) {
        this.provider = provider;
        this.requireConnected = requireConnected;
        this.keys = keys;
        addKeys();
        addSignatures();
        addCiphers();
        for (Hash hash : Hash.values()) {
            add("MessageDigest", hash.standardName, () -> new LocalDigest(Software.digest(hash)), hash.name());
            add("Mac", "Hmac" + hash, () -> new HsmMac(keys, KeyKind.GENERIC, hash.hmac, hash.size));
            add("KeyGenerator", "Hmac" + hash, () -> new SecretGenerator(keys, KeyKind.GENERIC, "Hmac" + hash, 8 * hash.size));
            add("KeyAgreement", "ECDHwithX963" + hash + "KDF", () -> new EcdhAgreement(keys, hash));
        }
        add("Mac", "AESCMAC", () -> new HsmMac(keys, KeyKind.AES, CKM_AES_CMAC, 16));
        add("SecureRandom", HsmRandom.ALGORITHM, () -> new HsmRandom(provider.getName(), keys.connection));
        String[] ownName = provider.getName().equals(CloudHsmProvider.PROVIDER_NAME) ? new String[0] : new String[] {provider.getName()};
        add("KeyStore", CloudHsmProvider.CLOUDHSM_KEYSTORE_TYPE, () -> new HsmKeyStore(keys), ownName);
    }

    public List<Provider.Service> all() {
        return all;
    }

    private void addKeys() {
        for (KeyKind kind : KeyKind.values()) {
            String[] aliases = kind == KeyKind.EDDSA ? new String[] {"Ed25519"} : new String[0];
            if (kind.isSecret()) {
                add("KeyGenerator", kind.algorithm, () -> new SecretGenerator(keys, kind, kind.algorithm, kind == KeyKind.DESEDE ? 192 : 256));
                add("SecretKeyFactory", kind.algorithm, () -> new SecretFactory(keys, kind));
            } else {
                add("KeyPairGenerator", kind.algorithm, () -> new PairGenerator(keys, kind), aliases);
                add("KeyFactory", kind.algorithm, () -> new PairFactory(keys, kind), aliases);
            }
        }
    }

    private void addSignatures() {
        add("Signature", "NONEwithRSA", () -> new RsaSignature(keys, null));
        add("Signature", "NONEwithECDSA", () -> new EcdsaSignature(keys, null));
        add("Signature", "NONEwithECDSAinP1363Format", () -> new PlainEcdsaSignature(keys, null));
        add("Signature", "RSASSA-PSS", () -> new PssSignature(keys, null));
        for (Hash hash : Hash.values()) {
            add("Signature", hash + "withRSA", () -> new RsaSignature(keys, hash));
            add("Signature", hash + "withRSA/PSS", () -> new PssSignature(keys, hash), hash + "withRSAandMGF1");
            add("Signature", hash + "withECDSA", () -> new EcdsaSignature(keys, hash));
            add("Signature", hash + "withECDSAinP1363Format", () -> new PlainEcdsaSignature(keys, hash), hash + "withPLAIN-ECDSA");
        }
        add("Signature", "Ed25519", () -> new MessageSignature(keys, KeyKind.EDDSA, Mechanism.of(CKM_EDDSA), null), "EdDSA");
        add("Signature", "Ed25519ph", () -> new MessageSignature(keys, KeyKind.EDDSA, Mechanism.ed25519ph(), null));
        add("Signature", "ML-DSA", () -> new MessageSignature(keys, KeyKind.MLDSA, Mechanism.of(CKM_ML_DSA), null));
        add("Signature", "ML-DSA-EXTERNAL-MU", () -> new MessageSignature(keys, KeyKind.MLDSA, Mechanism.of(CKM_SR_ML_DSA_EXTERNAL_MU), null));
        for (MldsaAlgorithm set : MldsaAlgorithm.values()) {
            add("Signature", PairGenerator.nameOf(set), () -> new MessageSignature(keys, KeyKind.MLDSA, Mechanism.of(CKM_ML_DSA), set));
        }
    }

    private void addCiphers() {
        for (KeyKind kind : new KeyKind[] {KeyKind.AES, KeyKind.DESEDE}) {
            for (BlockCipher.Mode mode : new BlockCipher.Mode[] {BlockCipher.Mode.ECB, BlockCipher.Mode.CBC}) {
                for (BlockCipher.Padding padding : BlockCipher.Padding.values()) {
                    add("Cipher", kind.algorithm + "/" + mode + "/" + padding, () -> new BlockCipher(keys, kind, mode, padding));
                }
            }
            add("Cipher", kind.algorithm, () -> new BlockCipher(keys, kind, BlockCipher.Mode.ECB, BlockCipher.Padding.PKCS5Padding));
        }
        add("Cipher", "AES/CTR/NoPadding", () -> new BlockCipher(keys, KeyKind.AES, BlockCipher.Mode.CTR, BlockCipher.Padding.NoPadding));
        add("Cipher", "AES/GCM/NoPadding", () -> new GcmCipher(keys));
        add("Cipher", "AESWrap/ECB/NoPadding", () -> new AesWrapCipher(keys, CKM_CLOUDHSM_AES_KEY_WRAP_NO_PAD), "AESWrap", "AES/KW/NoPadding");
        add("Cipher", "AESWrap/ECB/PKCS5Padding", () -> new AesWrapCipher(keys, CKM_CLOUDHSM_AES_KEY_WRAP_PKCS5_PAD));
        add("Cipher", "AESWrap/ECB/ZeroPadding", () -> new AesWrapCipher(keys, CKM_CLOUDHSM_AES_KEY_WRAP_ZERO_PAD), "AES/KWP/NoPadding");
        add("Cipher", "RSA/ECB/NoPadding", () -> new RsaCipher(keys, RsaCipher.Padding.NONE, null), "RSA/NONE/NoPadding");
        add("Cipher", "RSA/ECB/PKCS1Padding", () -> new RsaCipher(keys, RsaCipher.Padding.PKCS1, null), "RSA", "RSA/NONE/PKCS1Padding");
        addOaep("OAEPPadding", null);
        for (Hash hash : Hash.values()) {
            addOaep("OAEPWith" + hash.standardName + "ANDMGF1Padding", hash);
            addOaep("OAEPWith" + hash + "ANDMGF1Padding", hash);
        }
    }

    private void addOaep(String padding, Hash hash) {
        add("Cipher", "RSA/ECB/" + padding, () -> new RsaCipher(keys, RsaCipher.Padding.OAEP, hash), "RSA/NONE/" + padding);
        add("Cipher", "RSAAESWrap/ECB/" + padding, () -> new RsaCipher(keys, RsaCipher.Padding.OAEP_AND_AES, hash));
    }

    private void add(String type, String algorithm, Supplier<Object> creation, String... aliases) {
        if (type.equals("Cipher") && aliases.length > 0) {
            // Java compares the requested mode and padding with the service's own name, so an alias would not work.
            add(type, algorithm, creation);
            Arrays.stream(aliases).forEach(alias -> add(type, alias, creation));
            return;
        }
        all.add(new Provider.Service(provider, type, algorithm, Services.class.getName(), Arrays.asList(aliases), null) {
            @Override
            public Object newInstance(Object parameter) {
                if (parameter != null) {
                    throw new InvalidParameterException(type + " " + algorithm + " takes no parameter");
                }
                requireConnected.run();
                return creation.get();
            }

            /** Java asks this if a program names no provider. Keys in software, and those of other clusters, go elsewhere. */
            @Override
            public boolean supportsParameter(Object key) {
                return key instanceof Key && keys.behind((Key) key) != null;
            }
        });
    }
}
