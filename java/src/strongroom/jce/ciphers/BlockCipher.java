package strongroom.jce.ciphers;

import static strongroom.jce.library.Pkcs11.*;

import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.InvalidAlgorithmParameterException;
import java.security.SecureRandom;
import java.security.spec.AlgorithmParameterSpec;
import java.util.Arrays;
import javax.crypto.BadPaddingException;
import javax.crypto.IllegalBlockSizeException;
import javax.crypto.spec.IvParameterSpec;
import strongroom.jce.encoding.Bytes;
import strongroom.jce.encoding.Software;
import strongroom.jce.keys.KeyKind;
import strongroom.jce.keys.Keys;
import strongroom.jce.library.Mechanism;

/** AES and DESede in ECB, CBC and CTR. Each part is an operation of its own, whose IV follows from the part before. */
public final class BlockCipher extends HsmCipher {
    public enum Mode {
        ECB,
        CBC,
        CTR
    }

    /** Named as in a transformation. ISO 10126 is the padding of XML Encryption: random bytes, and then their number. */
    public enum Padding {
        NoPadding,
        PKCS5Padding,
        ISO10126Padding
    }

    private final KeyKind kind;
    private final Mode mode;
    private final Padding padding;
    private final boolean isPadded;
    private final int block;
    private byte[] iv;
    private byte[] nextIv;

    public BlockCipher(Keys keys, KeyKind kind, Mode mode, Padding padding) {
        super(keys, kind, mode == Mode.ECB ? null : IvParameterSpec.class);
        this.kind = kind;
        this.mode = mode;
        this.padding = padding;
        isPadded = padding != Padding.NoPadding;
        block = kind == KeyKind.AES ? 16 : 8;
    }

    @Override
    String refusal(boolean forKeys) {
        return forKeys ? "The HSM does not wrap or unwrap keys with " + mode + ", because a changed key would go unnoticed. Use AESWrap or AES/GCM" : null;
    }

    @Override
    void configure(AlgorithmParameterSpec parameters, SecureRandom random) throws InvalidAlgorithmParameterException {
        if (mode == Mode.ECB) {
            return;
        }
        if (parameters == null && encrypts) {
            iv = randomBytes(random, block);
        } else if (parameters != null && ((IvParameterSpec) parameters).getIV().length == block) {
            iv = ((IvParameterSpec) parameters).getIV();
        } else {
            throw new InvalidAlgorithmParameterException("This cipher needs an IvParameterSpec of " + block + " bytes");
        }
    }

    @Override
    void reset() {
        super.reset();
        nextIv = iv;
    }

    @Override
    Mechanism mechanism() {
        boolean isAes = kind == KeyKind.AES;
        return mode == Mode.CTR
                ? Mechanism.counter(nextIv)
                : mode == Mode.CBC ? Mechanism.withIv(isAes ? CKM_AES_CBC : CKM_DES3_CBC, nextIv) : Mechanism.of(isAes ? CKM_AES_ECB : CKM_DES3_ECB);
    }

    @Override
    int ready(int size) {
        // The last block of a ciphertext has the padding.
        int usable = isPadded && !encrypts ? Math.max(size - 1, 0) : size;
        return usable - usable % block;
    }

    /** Without padding, programs such as SSH libraries need each block at once, and never call doFinal(). */
    @Override
    boolean mayCollect() {
        return isPadded;
    }

    @Override
    byte[] part(byte[] input) {
        byte[] output = transform(mechanism(), input);
        if (mode == Mode.CBC) {
            nextIv = Arrays.copyOfRange(encrypts ? output : input, input.length - block, input.length);
        } else if (mode == Mode.CTR) {
            BigInteger counter = new BigInteger(1, nextIv).add(BigInteger.valueOf(input.length / block));
            nextIv = Bytes.fixed(counter.clearBit(8 * block), block);
        }
        return output;
    }

    @Override
    byte[] last(byte[] input) throws IllegalBlockSizeException, BadPaddingException {
        boolean addsPadding = isPadded && encrypts;
        if (mode != Mode.CTR && !addsPadding && input.length % block != 0) {
            throw new IllegalBlockSizeException("The length of the input must be a multiple of " + block + " bytes");
        }
        if (input.length == 0 && isPadded && !encrypts) {
            throw new BadPaddingException("The ciphertext is empty. With padding, it has at least one block");
        }
        if (input.length == 0 && !addsPadding) {
            return Bytes.EMPTY;
        }
        if (padding == Padding.PKCS5Padding && mode == Mode.CBC) {
            return transform(Mechanism.withIv(kind == KeyKind.AES ? CKM_AES_CBC_PAD : CKM_DES3_CBC_PAD, nextIv), input);
        }
        // PKCS#11 has no ECB with padding, and no ISO 10126.
        return !isPadded ? transform(mechanism(), input) : encrypts ? encryptPadded(input) : withoutPadding(transform(mechanism(), input));
    }

    @Override
    protected int engineGetBlockSize() {
        return block;
    }

    @Override
    int outputSize(int length) {
        int size = pending.size() + length;
        return isPadded && encrypts ? size - size % block + block : size;
    }

    @Override
    protected byte[] engineGetIV() {
        return iv == null ? null : iv.clone();
    }

    @Override
    protected AlgorithmParameters engineGetParameters() {
        return iv == null ? null : Software.parameters(kind.algorithm, new IvParameterSpec(iv));
    }

    private byte[] transform(Mechanism mechanism, byte[] input) {
        return encrypts ? key.encrypt(mechanism, input) : key.decrypt(mechanism, input);
    }

    private static byte[] randomBytes(SecureRandom random, int count) {
        byte[] bytes = new byte[count];
        (random == null ? new SecureRandom() : random).nextBytes(bytes);
        return bytes;
    }

    private byte[] encryptPadded(byte[] input) {
        int count = block - input.length % block;
        byte[] padded = Arrays.copyOf(input, input.length + count);
        Arrays.fill(padded, input.length, padded.length, (byte) count);
        if (padding == Padding.ISO10126Padding) {
            System.arraycopy(randomBytes(null, count - 1), 0, padded, input.length, count - 1);
        }
        try {
            return transform(mechanism(), padded);
        } finally {
            Bytes.erase(padded);
        }
    }

    /** The time of the check does not depend on which byte is wrong. */
    private byte[] withoutPadding(byte[] padded) throws BadPaddingException {
        int count = padded[padded.length - 1] & 0xFF;
        int wrong = (count - 1 | block - count) >> 31;
        for (int i = 0; padding == Padding.PKCS5Padding && i < block; i++) {
            wrong |= (i - count) >> 31 & (padded[padded.length - 1 - i] & 0xFF ^ count);
        }
        try {
            if (wrong != 0) {
                throw new BadPaddingException("The padding is not valid. The key may be wrong");
            }
            return Arrays.copyOf(padded, padded.length - count);
        } finally {
            Bytes.erase(padded);
        }
    }
}
