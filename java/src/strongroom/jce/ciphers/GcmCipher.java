package strongroom.jce.ciphers;

import java.nio.ByteBuffer;
import java.security.AlgorithmParameters;
import java.security.InvalidAlgorithmParameterException;
import java.security.SecureRandom;
import java.security.spec.AlgorithmParameterSpec;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Logger;
import javax.crypto.AEADBadTagException;
import javax.crypto.BadPaddingException;
import javax.crypto.IllegalBlockSizeException;
import javax.crypto.spec.GCMParameterSpec;
import strongroom.jce.encoding.Buffer;
import strongroom.jce.encoding.Bytes;
import strongroom.jce.encoding.Software;
import strongroom.jce.keys.HsmKey;
import strongroom.jce.keys.KeyKind;
import strongroom.jce.keys.Keys;
import strongroom.jce.library.Mechanism;
import strongroom.jce.library.Template;

/**
 * AES-GCM. As in CloudHSM, the HSM generates the IV of each encryption, and an IV that the program gives is not used.
 * Programs for CloudHSM pass constant IVs because they rely on that.
 */
public final class GcmCipher extends HsmCipher {
    private static final int IV_SIZE = 12;
    private static final int MAX_IV_SIZE = 128;
    private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

    private final Buffer associated = new Buffer();
    private int tagBits = 128;
    /** When encrypting, null until the first message has ended. */
    private byte[] iv;

    public GcmCipher(Keys keys) {
        super(keys, KeyKind.AES, GCMParameterSpec.class);
    }

    @Override
    String refusal(boolean forKeys) {
        return null;
    }

    @Override
    void configure(AlgorithmParameterSpec parameters, SecureRandom random) throws InvalidAlgorithmParameterException {
        GCMParameterSpec spec = (GCMParameterSpec) parameters;
        if (!encrypts && (spec == null || spec.getIV().length == 0)) {
            throw new InvalidAlgorithmParameterException("Decryption needs a GCMParameterSpec with the IV that getIV() returned after the encryption");
        }
        tagBits = spec == null ? 128 : spec.getTLen();
        if (tagBits < 96 || tagBits > 128 || tagBits % 8 != 0) {
            throw new InvalidAlgorithmParameterException("A tag has 96, 104, 112, 120 or 128 bits, not " + tagBits);
        }
        if (!encrypts && spec.getIV().length > MAX_IV_SIZE) {
            throw new InvalidAlgorithmParameterException("An IV has 1 to " + MAX_IV_SIZE + " bytes, not " + spec.getIV().length);
        }
        if (encrypts && spec != null && spec.getIV().length > 0 && !HAS_WARNED.getAndSet(true)) {
            warn("AES-GCM ignores the program's IV, because the HSM generates one. Call getIV() after doFinal() or wrap(), and store that IV with the ciphertext");
        }
        iv = encrypts ? null : spec.getIV();
    }

    @Override
    void reset() {
        super.reset();
        associated.truncate(0);
    }

    @Override
    Mechanism mechanism() {
        byte[] data = associated.first(associated.size());
        return encrypts ? Mechanism.gcmWithIvInFront(data, tagBits) : Mechanism.gcm(iv, data, tagBits);
    }

    @Override
    byte[] last(byte[] input) throws IllegalBlockSizeException, BadPaddingException {
        if (!encrypts && input.length < tagBits / 8) {
            throw new AEADBadTagException("The ciphertext is shorter than its tag");
        }
        return encrypts ? takeIv(super.last(input)) : super.last(input);
    }

    @Override
    byte[] wrap(HsmKey payload) {
        try {
            return takeIv(super.wrap(payload));
        } finally {
            reset();
        }
    }

    @Override
    HsmKey unwrap(byte[] wrapped, Template template) {
        // With the setting trusted-gcm-unwrap, older trusted keys accept only CloudHSM's mechanism.
        try {
            return iv.length == IV_SIZE
                    ? key.unwrap(Mechanism.gcmWithIvInFront(associated.take(), tagBits), Bytes.join(iv, wrapped), template)
                    : super.unwrap(wrapped, template);
        } finally {
            reset();
        }
    }

    @Override
    BadPaddingException invalidCiphertext(String message) {
        return new AEADBadTagException(message);
    }

    @Override
    protected void engineUpdateAAD(byte[] input, int offset, int length) {
        if (pending.size() > 0) {
            throw new IllegalStateException("Call updateAAD() before update()");
        }
        parts.add();
        associated.add(input, offset, length);
    }

    @Override
    protected void engineUpdateAAD(ByteBuffer input) {
        byte[] bytes = new byte[input.remaining()];
        input.get(bytes);
        engineUpdateAAD(bytes, 0, bytes.length);
    }

    @Override
    protected int engineGetBlockSize() {
        return 16;
    }

    @Override
    int outputSize(int length) {
        return Math.max(pending.size() + length + (encrypts ? tagBits : -tagBits) / 8, 0);
    }

    @Override
    protected byte[] engineGetIV() {
        return iv == null ? null : iv.clone();
    }

    @Override
    protected AlgorithmParameters engineGetParameters() {
        return iv == null ? null : Software.parameters("GCM", new GCMParameterSpec(tagBits, iv));
    }

    private static void warn(String text) {
        try {
            Logger.getLogger("com.amazonaws.cloudhsm.jce").warning(text);
        } catch (NoClassDefFoundError e) {
            // A runtime from jlink may not have the module java.logging.
            System.err.println(text);
        }
    }

    private byte[] takeIv(byte[] output) {
        iv = Arrays.copyOf(output, IV_SIZE);
        return Arrays.copyOfRange(output, IV_SIZE, output.length);
    }
}
