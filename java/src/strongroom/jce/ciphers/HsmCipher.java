package strongroom.jce.ciphers;

import static strongroom.jce.library.Pkcs11.*;

import com.amazonaws.cloudhsm.jce.jni.exception.AttributeException;
import com.amazonaws.cloudhsm.jce.jni.exception.CloudHsmException;
import com.amazonaws.cloudhsm.jce.jni.exception.InternalException;
import com.amazonaws.cloudhsm.jce.jni.exception.KeyUsageException;
import com.amazonaws.cloudhsm.jce.provider.CloudHsmSecretKey;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMap;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMapBuilder;
import com.amazonaws.cloudhsm.jce.provider.spec.UnwrapKeySpec;
import java.nio.ByteBuffer;
import java.security.AlgorithmParameters;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.Key;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.InvalidParameterSpecException;
import javax.crypto.BadPaddingException;
import javax.crypto.Cipher;
import javax.crypto.CipherSpi;
import javax.crypto.IllegalBlockSizeException;
import javax.crypto.NoSuchPaddingException;
import javax.crypto.ShortBufferException;
import strongroom.jce.encoding.Buffer;
import strongroom.jce.encoding.Bytes;
import strongroom.jce.encoding.MessageParts;
import strongroom.jce.keys.HsmKey;
import strongroom.jce.keys.Imports;
import strongroom.jce.keys.JavaKey;
import strongroom.jce.keys.KeyKind;
import strongroom.jce.keys.Keys;
import strongroom.jce.keys.Templates;
import strongroom.jce.library.Mechanism;
import strongroom.jce.library.Refusal;
import strongroom.jce.library.Template;

/** What all ciphers share. Input is collected here, so that the HSM keeps no state between calls. */
abstract class HsmCipher extends CipherSpi {
    /** A cipher that may collect parts sends them to the HSM when it has this many bytes. */
    private static final int COLLECTED = 64 << 10;

    final Keys keys;
    final Buffer pending = new Buffer();
    final MessageParts parts = new MessageParts(0);
    HsmKey key;
    /** In ENCRYPT_MODE and WRAP_MODE. */
    boolean encrypts;

    private final KeyKind kind;
    private final Class<? extends AlgorithmParameterSpec> parameterType;
    private KeyAttributesMap unwrappedAttributes;
    // Many programs pass a buffer of a fixed size, in which collected parts would not fit. So parts are collected only if the program
    // has called getOutputSize() before this update and before the previous one, as Java's cipher streams do.
    private boolean isSizeAsked;
    private boolean wasSizeAsked;
    private boolean isInByteBuffer;

    /** The type of the parameters is null if the cipher has none. */
    HsmCipher(Keys keys, KeyKind kind, Class<? extends AlgorithmParameterSpec> parameterType) {
        this.keys = keys;
        this.kind = kind;
        this.parameterType = parameterType;
    }

    /** Returns why the cipher can't be used for keys (or else for data), or null if it can. */
    abstract String refusal(boolean forKeys);

    /** The parameters have the cipher's type, or are null. */
    abstract void configure(AlgorithmParameterSpec parameters, SecureRandom random) throws InvalidAlgorithmParameterException;

    abstract Mechanism mechanism();

    /** How many of the bytes that are pending can be processed before the end. */
    int ready(int size) {
        return 0;
    }

    /** Whether the output of small parts may be delayed, to save round trips. */
    boolean mayCollect() {
        return false;
    }

    /** The most bytes that doFinal() returns for this further input. */
    abstract int outputSize(int length);

    /** Processes bytes that were ready. */
    byte[] part(byte[] input) {
        throw new IllegalStateException("This cipher returns nothing before the end");
    }

    /** Processes the last bytes. It can be repeated, because the caller's buffer may be too short. */
    byte[] last(byte[] input) throws IllegalBlockSizeException, BadPaddingException {
        return encrypts ? key.encrypt(mechanism(), input) : key.decrypt(mechanism(), input);
    }

    /** Prepares for the next message. */
    void reset() {
        pending.truncate(0);
        isSizeAsked = false;
        wasSizeAsked = false;
    }

    byte[] wrap(HsmKey payload) {
        return key.wrap(mechanism(), payload);
    }

    HsmKey unwrap(byte[] wrapped, Template template) {
        return key.unwrap(mechanism(), wrapped, template);
    }

    BadPaddingException invalidCiphertext(String message) {
        return new BadPaddingException(message);
    }

    @Override
    protected final void engineSetMode(String mode) throws NoSuchAlgorithmException {
        throw new NoSuchAlgorithmException("Unknown mode " + mode);
    }

    @Override
    protected final void engineSetPadding(String padding) throws NoSuchPaddingException {
        throw new NoSuchPaddingException("Unknown padding " + padding);
    }

    @Override
    protected final int engineGetKeySize(Key given) throws InvalidKeyException {
        return keys.usable(given).bits();
    }

    @Override
    protected final int engineGetOutputSize(int length) {
        isSizeAsked = !isInByteBuffer;
        return outputSize(length);
    }

    @Override
    protected byte[] engineGetIV() {
        return null;
    }

    @Override
    protected AlgorithmParameters engineGetParameters() {
        return null;
    }

    @Override
    protected final void engineInit(int mode, Key given, SecureRandom random) throws InvalidKeyException {
        try {
            engineInit(mode, given, (AlgorithmParameterSpec) null, random);
        } catch (InvalidAlgorithmParameterException e) {
            throw new InvalidKeyException(e.getMessage(), e);
        }
    }

    @Override
    protected final void engineInit(int mode, Key given, AlgorithmParameters parameters, SecureRandom random)
            throws InvalidKeyException, InvalidAlgorithmParameterException {
        if (parameters != null && parameterType == null) {
            throw new InvalidAlgorithmParameterException("This cipher takes no parameters");
        }
        try {
            engineInit(mode, given, parameters == null ? null : parameters.getParameterSpec(parameterType), random);
        } catch (InvalidParameterSpecException e) {
            throw new InvalidAlgorithmParameterException(e.getMessage(), e);
        }
    }

    @Override
    protected final void engineInit(int mode, Key given, AlgorithmParameterSpec spec, SecureRandom random)
            throws InvalidKeyException, InvalidAlgorithmParameterException {
        String refusal = refusal(mode == Cipher.WRAP_MODE || mode == Cipher.UNWRAP_MODE);
        if (refusal != null) {
            throw new UnsupportedOperationException(refusal);
        }
        encrypts = mode == Cipher.ENCRYPT_MODE || mode == Cipher.WRAP_MODE;
        key = keys.usable(given, kind, kind.isSecret() ? CKO_SECRET_KEY : encrypts ? CKO_PUBLIC_KEY : CKO_PRIVATE_KEY);
        AlgorithmParameterSpec parameters = spec;
        KeyAttributesMapBuilder attributes = new KeyAttributesMapBuilder();
        if (mode == Cipher.UNWRAP_MODE && spec instanceof UnwrapKeySpec) {
            attributes.putAll(((UnwrapKeySpec) spec).getKeyAttributesMap());
            parameters = ((UnwrapKeySpec) spec).getParameters();
        } else if (mode == Cipher.UNWRAP_MODE && spec instanceof KeyAttributesMap) {
            attributes.putAll((KeyAttributesMap) spec);
            parameters = null;
        }
        if (parameters != null && (parameterType == null || !parameterType.isInstance(parameters))) {
            throw new InvalidAlgorithmParameterException("This cipher takes " + (parameterType == null ? "no parameters" : parameterType.getSimpleName()));
        }
        unwrappedAttributes = attributes.build();
        configure(parameters, random);
        reset();
        parts.reset();
    }

    @Override
    protected final byte[] engineUpdate(byte[] input, int offset, int length) {
        return update(input, offset, length, due(length, !isInByteBuffer));
    }

    @Override
    protected final int engineUpdate(byte[] input, int offset, int length, byte[] output, int outputOffset) throws ShortBufferException {
        int size = due(length, isSizeAsked && wasSizeAsked);
        requireRoom(size, output, outputOffset);
        return move(update(input, offset, length, size), output, outputOffset);
    }

    /** CipherSpi asks for the output's size itself, which says nothing about the program's buffers. */
    @Override
    protected final int engineUpdate(ByteBuffer input, ByteBuffer output) throws ShortBufferException {
        isInByteBuffer = true;
        try {
            return super.engineUpdate(input, output);
        } finally {
            isInByteBuffer = false;
        }
    }

    @Override
    protected final byte[] engineDoFinal(byte[] input, int offset, int length) throws IllegalBlockSizeException, BadPaddingException {
        byte[] output = finish(input, offset, length);
        reset();
        return output;
    }

    @Override
    protected final int engineDoFinal(byte[] input, int offset, int length, byte[] output, int outputOffset)
            throws ShortBufferException, IllegalBlockSizeException, BadPaddingException {
        byte[] result = finish(input, offset, length);
        pending.truncate(pending.size() - length);
        requireRoom(result.length, output, outputOffset);
        reset();
        return move(result, output, outputOffset);
    }

    @Override
    protected final byte[] engineWrap(Key payload) throws InvalidKeyException {
        parts.end();
        HsmKey imported = Imports.forWrapping(keys, payload);
        try {
            byte[] wrapped = wrap(imported != null ? imported : keys.usable(payload));
            parts.reset();
            return wrapped;
        } catch (InternalException | KeyUsageException e) {
            throw new InvalidKeyException("Cannot wrap the key: " + e.getMessage(), e);
        } finally {
            if (imported != null) {
                imported.destroy();
            }
        }
    }

    @Override
    protected final Key engineUnwrap(byte[] wrapped, String algorithm, int type) throws InvalidKeyException, NoSuchAlgorithmException {
        KeyKind payload = KeyKind.named(algorithm);
        if (type != (payload.isSecret() ? Cipher.SECRET_KEY : Cipher.PRIVATE_KEY)) {
            throw new InvalidKeyException("A key of type " + algorithm + " is unwrapped as a " + (payload.isSecret() ? "SECRET_KEY" : "PRIVATE_KEY"));
        }
        // A repeated call without the associated data fails by itself.
        parts.reset();
        try {
            HsmKey unwrapped = unwrap(wrapped, Templates.forUnwrappedKey(payload, unwrappedAttributes));
            return payload.isSecret() ? new CloudHsmSecretKey(unwrapped, algorithm) : JavaKey.of(unwrapped);
        } catch (AttributeException | InternalException | KeyUsageException e) {
            throw new InvalidKeyException("Cannot unwrap the key: " + e.getMessage(), e);
        }
    }

    /** How many bytes an update with this input processes. */
    private int due(int length, boolean acceptsAnySize) {
        int size = pending.size() + length;
        return acceptsAnySize && mayCollect() && size < COLLECTED ? 0 : ready(size);
    }

    private byte[] update(byte[] input, int offset, int length, int size) {
        pending.add(input, offset, length);
        parts.add();
        wasSizeAsked = isSizeAsked;
        isSizeAsked = false;
        if (size == 0) {
            return Bytes.EMPTY;
        }
        byte[] taken = pending.first(size);
        try {
            byte[] output = part(taken);
            pending.drop(size);
            return output;
        } catch (CloudHsmException e) {
            // The caller can repeat the call.
            pending.truncate(pending.size() - length);
            throw e;
        } finally {
            Bytes.erase(taken);
        }
    }

    /** After a failure, the cipher is ready for the next message. */
    private byte[] finish(byte[] input, int offset, int length) throws IllegalBlockSizeException, BadPaddingException {
        parts.end();
        pending.add(input, offset, length);
        byte[] all = pending.first(pending.size());
        byte[] output = null;
        try {
            output = last(all);
            parts.reset();
            return output;
        } catch (IllegalBlockSizeException | BadPaddingException e) {
            parts.reset();
            throw e;
        } catch (InternalException e) {
            if (Refusal.caused(e, CKR_DATA_LEN_RANGE, CKR_ENCRYPTED_DATA_LEN_RANGE)) {
                parts.reset();
                throw (IllegalBlockSizeException) new IllegalBlockSizeException(e.getMessage()).initCause(e);
            }
            if (Refusal.caused(e, CKR_DATA_INVALID, CKR_ENCRYPTED_DATA_INVALID, CKR_AEAD_DECRYPT_FAILED)) {
                parts.reset();
                throw (BadPaddingException) invalidCiphertext(e.getMessage()).initCause(e);
            }
            throw e;
        } finally {
            Bytes.erase(all);
            if (output == null) {
                reset();
            }
        }
    }

    private static void requireRoom(int size, byte[] output, int offset) throws ShortBufferException {
        if (size > (output == null ? 0 : output.length - offset)) {
            throw new ShortBufferException("The output needs " + size + " bytes");
        }
    }

    private static int move(byte[] result, byte[] output, int offset) {
        if (result.length > 0) {
            System.arraycopy(result, 0, output, offset, result.length);
            Bytes.erase(result);
        }
        return result.length;
    }
}
