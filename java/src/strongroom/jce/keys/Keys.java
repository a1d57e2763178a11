package strongroom.jce.keys;

import static strongroom.jce.library.Pkcs11.*;

import com.amazonaws.cloudhsm.jce.jni.exception.CloudHsmException;
import java.security.InvalidKeyException;
import java.security.Key;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import javax.security.auth.login.LoginException;
import strongroom.jce.library.Bridge;
import strongroom.jce.library.Connection;
import strongroom.jce.library.Mechanism;
import strongroom.jce.library.Refusal;
import strongroom.jce.library.Template;

/** Creates and finds the keys of one connection. */
public final class Keys {
    public final Connection connection;
    final SessionKeys sessionKeys;
    private final PublicKeyCache publicKeys = new PublicKeyCache();

    public Keys(Connection connection) {
        this.connection = connection;
        sessionKeys = new SessionKeys(connection);
    }

    public HsmKey generate(KeyKind kind, Template template) {
        Mechanism mechanism = Mechanism.of(kind.generation);
        return created(template, () -> connection.call((library, session) -> Bridge.generate(library, session, mechanism, template.types(), template.values())));
    }

    public KeyPair generatePair(KeyKind kind, Template ofPublic, Template ofPrivate) {
        Supplier<long[]> creation = () -> connection.call((library, session) -> Bridge.generatePair(
                library, session, Mechanism.of(kind.generation), ofPublic.types(), ofPublic.values(), ofPrivate.types(), ofPrivate.values()));
        long[] handles = ofPublic.flag(CKA_TOKEN) && ofPrivate.flag(CKA_TOKEN) ? creation.get() : sessionKeys.withRoom(creation);
        return new KeyPair((PublicKey) JavaKey.of(read(handles[0])), (PrivateKey) JavaKey.of(read(handles[1])));
    }

    /** Imports a key, and erases the template. */
    public HsmKey create(Template template) {
        try {
            return created(template, () -> connection.call((library, session) -> Bridge.create(library, session, template.types(), template.values())));
        } finally {
            template.erase();
        }
    }

    public List<HsmKey> find(Template template) {
        List<HsmKey> found = new ArrayList<>();
        connection.find(template, HsmKey.ATTRIBUTES).forEach((handle, attributes) -> {
            HsmKey key = keyOf(handle, attributes);
            if (key != null) {
                found.add(key);
            }
        });
        return found;
    }

    /** Returns null if there is no such key. */
    public HsmKey byHandle(long handle) {
        try {
            return read(handle);
        } catch (CloudHsmException e) {
            if (Refusal.caused(e, CKR_OBJECT_HANDLE_INVALID)) {
                return null;
            }
            throw e;
        }
    }

    /** Returns the key in the HSM behind an application's key, or null if it is not a key of this connection. */
    public HsmKey behind(Key key) {
        return key instanceof JavaKey && ((JavaKey) key).stored.keys == this ? ((JavaKey) key).stored : null;
    }

    /** Like {@link #behind}, but refuses other keys. Only a public key is imported, because that reveals nothing. */
    public HsmKey usable(Key key) throws InvalidKeyException {
        HsmKey own = behind(key);
        if (own == null && key instanceof PublicKey) {
            return publicKeys.get(this, (PublicKey) key);
        }
        if (own == null) {
            throw new InvalidKeyException(key instanceof JavaKey
                    ? "The key belongs to another provider object. Use the provider that returned the key"
                    : "The key is not in the HSM. Import it with translateKey() of this provider's KeyFactory or SecretKeyFactory");
        }
        if (own.isDestroyed()) {
            throw new InvalidKeyException("The key has been destroyed");
        }
        return own;
    }

    /** Like {@link #usable(Key)}, for an operation that needs this kind and class of key. */
    public HsmKey usable(Key key, KeyKind kind, long objectClass) throws InvalidKeyException {
        HsmKey own = usable(key);
        if (own.kind != kind || own.objectClass != objectClass) {
            String wanted = objectClass == CKO_PUBLIC_KEY ? "public" : objectClass == CKO_PRIVATE_KEY ? "private" : "secret";
            throw new InvalidKeyException("This operation needs a " + wanted + " key of type " + kind.algorithm);
        }
        return own;
    }

    /** Logs out. The HSM then destroys the session keys. */
    public void logOut() throws LoginException {
        connection.logOut();
        sessionKeys.clear();
    }

    HsmKey created(Template template, Supplier<Long> creation) {
        return read(template.flag(CKA_TOKEN) ? creation.get() : sessionKeys.withRoom(creation));
    }

    void destroy(long handle) {
        connection.call((library, session) -> {
            Bridge.destroy(library, session, handle);
            return null;
        });
        sessionKeys.remove(handle);
    }

    private HsmKey read(long handle) {
        return keyOf(handle, connection.call((library, session) -> Template.read(library, session, handle, HsmKey.ATTRIBUTES)));
    }

    private HsmKey keyOf(long handle, Template attributes) {
        HsmKey key = HsmKey.of(this, handle, attributes);
        return key == null ? null : sessionKeys.add(key);
    }
}
