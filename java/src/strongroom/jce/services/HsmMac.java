package strongroom.jce.services;

import static strongroom.jce.library.Pkcs11.*;

import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.Key;
import java.security.spec.AlgorithmParameterSpec;
import javax.crypto.MacSpi;
import strongroom.jce.encoding.Buffer;
import strongroom.jce.encoding.MessageParts;
import strongroom.jce.keys.HsmKey;
import strongroom.jce.keys.KeyKind;
import strongroom.jce.keys.Keys;
import strongroom.jce.library.Mechanism;

/** HMAC and AES-CMAC. The message is collected and sent at the end. */
final class HsmMac extends MacSpi {
    private final Keys keys;
    private final KeyKind kind;
    private final Mechanism mechanism;
    private final int size;
    private final Buffer message = new Buffer();
    private final MessageParts parts = new MessageParts(1);
    private HsmKey key;

    HsmMac(Keys keys, KeyKind kind, long mechanism, int size) {
        this.keys = keys;
        this.kind = kind;
        this.mechanism = Mechanism.of(mechanism);
        this.size = size;
    }

    @Override
    protected int engineGetMacLength() {
        return size;
    }

    @Override
    protected void engineInit(Key given, AlgorithmParameterSpec parameters) throws InvalidKeyException, InvalidAlgorithmParameterException {
        if (parameters != null) {
            throw new InvalidAlgorithmParameterException("This MAC takes no parameters");
        }
        // As in CloudHSM, HMAC also accepts AES keys.
        key = keys.usable(given, keys.usable(given).kind == KeyKind.AES ? KeyKind.AES : kind, CKO_SECRET_KEY);
        engineReset();
    }

    @Override
    protected void engineUpdate(byte input) {
        engineUpdate(new byte[] {input}, 0, 1);
    }

    @Override
    protected void engineUpdate(byte[] input, int offset, int length) {
        parts.add();
        message.add(input, offset, length);
    }

    @Override
    protected byte[] engineDoFinal() {
        byte[] input = message.take();
        parts.end();
        byte[] code = key.sign(mechanism, input);
        parts.reset();
        return code;
    }

    @Override
    protected void engineReset() {
        message.truncate(0);
        parts.reset();
    }
}
