package strongroom.jce.signatures;

import static strongroom.jce.library.Pkcs11.*;

import com.amazonaws.cloudhsm.jce.jni.exception.InternalException;
import com.amazonaws.cloudhsm.jce.jni.exception.KeyUsageException;
import java.security.AlgorithmParameters;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.InvalidParameterException;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SignatureException;
import java.security.SignatureSpi;
import java.security.spec.AlgorithmParameterSpec;
import java.util.Objects;
import strongroom.jce.encoding.Buffer;
import strongroom.jce.encoding.MessageParts;
import strongroom.jce.encoding.Software;
import strongroom.jce.keys.HsmKey;
import strongroom.jce.keys.KeyKind;
import strongroom.jce.keys.Keys;
import strongroom.jce.library.Hash;

/** What all signatures share. The message is hashed here if the algorithm allows that, and collected otherwise. */
abstract class HsmSignature extends SignatureSpi {
    private final Keys keys;
    private final KeyKind kind;
    private final Buffer message = new Buffer();
    private final MessageParts parts = new MessageParts(0);
    private MessageDigest digest;
    private boolean hasInput;
    HsmKey key;

    /** The hash is null if the HSM gets the whole message. */
    HsmSignature(Keys keys, KeyKind kind, Hash hash) {
        this.keys = keys;
        this.kind = kind;
        hashWith(hash);
    }

    /** The input is the hash, or the whole message. */
    abstract byte[] sign(byte[] input);

    abstract boolean verify(byte[] input, byte[] signature) throws SignatureException;

    /** Further checks of a key of the right type. */
    void check(HsmKey given) throws InvalidKeyException {}

    final void hashWith(Hash hash) {
        if (hasInput) {
            throw new IllegalStateException("The parameters can't be changed after update()");
        }
        digest = hash == null ? null : Software.digest(hash);
    }

    @Override
    protected final void engineInitSign(PrivateKey given) throws InvalidKeyException {
        begin(keys.usable(given, kind, CKO_PRIVATE_KEY));
    }

    @Override
    protected final void engineInitVerify(PublicKey given) throws InvalidKeyException {
        begin(keys.usable(given, kind, CKO_PUBLIC_KEY));
    }

    @Override
    protected final void engineUpdate(byte input) {
        engineUpdate(new byte[] {input}, 0, 1);
    }

    @Override
    protected final void engineUpdate(byte[] input, int offset, int length) {
        hasInput = true;
        parts.add();
        if (digest != null) {
            digest.update(input, offset, length);
        } else {
            message.add(input, offset, length);
        }
    }

    @Override
    protected final byte[] engineSign() throws SignatureException {
        parts.end();
        try {
            byte[] signature = sign(takeInput());
            parts.reset();
            return signature;
        } catch (InternalException | KeyUsageException e) {
            throw new SignatureException(e.getMessage(), e);
        }
    }

    @Override
    protected final boolean engineVerify(byte[] signature) throws SignatureException {
        parts.end();
        try {
            boolean isValid = verify(takeInput(), Objects.requireNonNull(signature));
            parts.reset();
            return isValid;
        } catch (InternalException | KeyUsageException e) {
            throw new SignatureException(e.getMessage(), e);
        }
    }

    @Override
    protected void engineSetParameter(AlgorithmParameterSpec parameters) throws InvalidAlgorithmParameterException {
        if (parameters != null) {
            throw new InvalidAlgorithmParameterException("This signature takes no parameters");
        }
    }

    @Override
    protected AlgorithmParameters engineGetParameters() {
        return null;
    }

    @Override
    @Deprecated
    protected final void engineSetParameter(String name, Object value) {
        throw new InvalidParameterException("Unknown parameter " + name);
    }

    @Override
    @Deprecated
    protected final Object engineGetParameter(String name) {
        throw new InvalidParameterException("Unknown parameter " + name);
    }

    private void begin(HsmKey given) throws InvalidKeyException {
        check(given);
        key = given;
        parts.reset();
        if (hasInput) {
            takeInput();
        }
    }

    private byte[] takeInput() {
        hasInput = false;
        return digest != null ? digest.digest() : message.take();
    }
}
