package strongroom.jce.ciphers;

import static strongroom.jce.library.Pkcs11.*;

import com.amazonaws.cloudhsm.jce.jni.exception.InternalException;
import java.security.AlgorithmParameters;
import java.security.InvalidAlgorithmParameterException;
import java.security.SecureRandom;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.MGF1ParameterSpec;
import java.util.function.Function;
import javax.crypto.spec.OAEPParameterSpec;
import javax.crypto.spec.PSource;
import strongroom.jce.encoding.Software;
import strongroom.jce.keys.HsmKey;
import strongroom.jce.keys.KeyKind;
import strongroom.jce.keys.Keys;
import strongroom.jce.library.Hash;
import strongroom.jce.library.Mechanism;
import strongroom.jce.library.Refusal;
import strongroom.jce.library.Template;

/** RSA encryption and wrapping. Unlike in SunJCE, MGF1 uses by default the hash function in the cipher's name. */
public final class RsaCipher extends HsmCipher {
    public enum Padding {
        NONE,
        PKCS1,
        OAEP,
        /** CKM_RSA_AES_KEY_WRAP, for keys of any length. */
        OAEP_AND_AES
    }

    private final Padding padding;
    /** Null if the cipher's name does not contain a hash function. */
    private final Hash named;
    private OAEPParameterSpec oaep;
    private Mechanism mechanism;
    /** What SunJCE means by the cipher's name. Null if that is the same mechanism, or if the program gave parameters. */
    private Mechanism ofSunJce;

    public RsaCipher(Keys keys, Padding padding, Hash named) {
        super(keys, KeyKind.RSA, padding == Padding.NONE || padding == Padding.PKCS1 ? null : OAEPParameterSpec.class);
        this.padding = padding;
        this.named = named;
    }

    @Override
    String refusal(boolean forKeys) {
        if (forKeys) {
            return padding == Padding.NONE ? "Keys can't be wrapped with RSA without padding. Use OAEP" : null;
        }
        return padding == Padding.OAEP_AND_AES ? "RSAAESWrap works only in WRAP_MODE and UNWRAP_MODE" : null;
    }

    @Override
    void configure(AlgorithmParameterSpec parameters, SecureRandom random) throws InvalidAlgorithmParameterException {
        if (padding == Padding.NONE || padding == Padding.PKCS1) {
            mechanism = Mechanism.of(padding == Padding.NONE ? CKM_RSA_X_509 : CKM_RSA_PKCS);
            return;
        }
        String usual = (named == null ? Hash.SHA1 : named).standardName;
        oaep = parameters != null ? (OAEPParameterSpec) parameters : new OAEPParameterSpec(usual, "MGF1", new MGF1ParameterSpec(usual), PSource.PSpecified.DEFAULT);
        if (!(oaep.getPSource() instanceof PSource.PSpecified)) {
            throw new InvalidAlgorithmParameterException("The label of OAEP must be a PSource.PSpecified");
        }
        Hash hash = Hash.named(oaep.getDigestAlgorithm());
        Hash mask = Hash.ofMask(oaep.getMGFAlgorithm(), oaep.getMGFParameters());
        byte[] label = ((PSource.PSpecified) oaep.getPSource()).getValue();
        mechanism = padding == Padding.OAEP ? Mechanism.oaep(hash, mask, label) : Mechanism.rsaAes(hash, mask, label);
        ofSunJce = padding == Padding.OAEP && parameters == null && mask != Hash.SHA1 ? Mechanism.oaep(hash, Hash.SHA1, label) : null;
    }

    @Override
    byte[] last(byte[] input) {
        return encrypts ? key.encrypt(mechanism, input) : withEitherMask(chosen -> key.decrypt(chosen, input));
    }

    @Override
    HsmKey unwrap(byte[] wrapped, Template template) {
        return withEitherMask(chosen -> key.unwrap(chosen, wrapped, template));
    }

    @Override
    Mechanism mechanism() {
        return mechanism;
    }

    @Override
    protected int engineGetBlockSize() {
        return 0;
    }

    @Override
    int outputSize(int length) {
        return (key.bits() + 7) / 8 + (padding == Padding.OAEP_AND_AES ? length + 16 : 0);
    }

    @Override
    protected AlgorithmParameters engineGetParameters() {
        return oaep == null ? null : Software.parameters("OAEP", oaep);
    }

    /** If a program names no provider, Java encrypts with SunJCE and decrypts with this provider. */
    private <T> T withEitherMask(Function<Mechanism, T> decryption) {
        try {
            return decryption.apply(mechanism);
        } catch (InternalException e) {
            if (ofSunJce == null || !Refusal.caused(e, CKR_ENCRYPTED_DATA_INVALID, CKR_WRAPPED_KEY_INVALID)) {
                throw e;
            }
            return decryption.apply(ofSunJce);
        }
    }
}
