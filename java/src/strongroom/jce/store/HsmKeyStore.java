package strongroom.jce.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static strongroom.jce.library.Pkcs11.*;

import com.amazonaws.cloudhsm.jce.jni.exception.CloudHsmException;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttribute;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMapBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.InvalidKeyException;
import java.security.Key;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.KeyStoreSpi;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.UnrecoverableEntryException;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Date;
import java.util.Enumeration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import javax.crypto.SecretKey;
import strongroom.jce.keys.HsmKey;
import strongroom.jce.keys.Imports;
import strongroom.jce.keys.JavaKey;
import strongroom.jce.keys.Keys;
import strongroom.jce.library.Template;

/**
 * The key store of type CloudHSM. The alias of a key is its label in the HSM. Certificates are in a local file. The login
 * protects the keys, so their passwords are not checked.
 */
public final class HsmKeyStore extends KeyStoreSpi {
    private final Keys keys;
    private final CertificateFile file = new CertificateFile();
    /** Session keys that the next store() makes persistent. Guarded by this object's lock. */
    private final List<HsmKey> unsaved = new ArrayList<>();

    public HsmKeyStore(Keys keys) {
        this.keys = keys;
    }

    @Override
    public synchronized void engineLoad(InputStream in, char[] password) throws IOException, NoSuchAlgorithmException, CertificateException {
        file.load(in, password);
        unsaved.clear();
    }

    @Override
    public synchronized void engineStore(OutputStream out, char[] password) throws IOException, NoSuchAlgorithmException, CertificateException {
        // The keys come first, so that the file never has the certificate of a key that is gone.
        for (HsmKey key : unsaved) {
            try {
                if (!key.isDestroyed()) {
                    key.persist();
                }
            } catch (CloudHsmException e) {
                throw new IOException("Cannot make the key " + key.label() + " persistent: " + e.getMessage(), e);
            }
        }
        unsaved.clear();
        if (out != null) {
            file.store(out, password);
        }
    }

    @Override
    public Key engineGetKey(String alias, char[] password) throws UnrecoverableKeyException {
        List<HsmKey> found = keysOf(alias);
        if (found.size() > 1) {
            throw new UnrecoverableKeyException("KeyStore should return only one key for the provided alias " + alias);
        }
        return found.isEmpty() ? null : JavaKey.of(found.get(0));
    }

    @Override
    public KeyStore.Entry engineGetEntry(String alias, KeyStore.ProtectionParameter protection) throws KeyStoreException, UnrecoverableEntryException {
        if (file.hasTrusted(alias)) {
            return new KeyStore.TrustedCertificateEntry(file.certificate(alias));
        }
        Key key = engineGetKey(alias, null);
        if (key == null || key instanceof SecretKey) {
            return key == null ? null : new KeyStore.SecretKeyEntry((SecretKey) key);
        }
        if (!(key instanceof PrivateKey) || !file.hasChain(alias)) {
            throw new KeyStoreException(alias + " is a public key, or has no certificate in this key store. Call getKey()");
        }
        return new KeyStore.PrivateKeyEntry((PrivateKey) key, file.chain(alias));
    }

    @Override
    public void engineSetEntry(String alias, KeyStore.Entry entry, KeyStore.ProtectionParameter protection) throws KeyStoreException {
        super.engineSetEntry(alias, entry, protection != null || entry instanceof KeyStore.TrustedCertificateEntry ? protection : new KeyStore.PasswordProtection(null));
    }

    @Override
    public boolean engineEntryInstanceOf(String alias, Class<? extends KeyStore.Entry> type) {
        if (type == KeyStore.TrustedCertificateEntry.class) {
            return file.hasTrusted(alias);
        }
        long objectClass = type == KeyStore.PrivateKeyEntry.class ? CKO_PRIVATE_KEY : type == KeyStore.SecretKeyEntry.class ? CKO_SECRET_KEY : -1;
        return keysOf(alias).stream().anyMatch(key -> key.objectClass == objectClass);
    }

    @Override
    public synchronized void engineSetKeyEntry(String alias, Key key, char[] password, Certificate[] chain) throws KeyStoreException {
        HsmKey own = keys.behind(key);
        if (alias.isEmpty() || key == null) {
            throw new KeyStoreException("An entry needs an alias and a key");
        }
        if (file.hasTrusted(alias) || keysOf(alias).stream().anyMatch(other -> own == null || other.handle() != own.handle())) {
            throw new KeyStoreException("The alias " + alias + " exists already. Choose another one, or delete that key with destroy()");
        }
        boolean isFoundByCertificate = own != null && key instanceof PrivateKey && belongs(own, chain[0]);
        if (own != null && !own.label().isEmpty() && !own.label().equals(alias) && !isFoundByCertificate) {
            throw new KeyStoreException("The key has the label " + own.label() + ". Use that as its alias");
        }
        try {
            HsmKey stored = own != null ? own : Imports.of(keys, key, new KeyAttributesMapBuilder().put(KeyAttribute.LABEL, alias).build());
            setChain(alias, key, password, chain, own == null ? stored : null);
            if (stored.label().isEmpty()) {
                stored.setLabel(alias);
            }
            unsaved.add(stored);
        } catch (InvalidKeyException | CloudHsmException e) {
            throw new KeyStoreException(e.getMessage(), e);
        }
    }

    @Override
    public void engineSetKeyEntry(String alias, byte[] key, Certificate[] chain) {
        throw new UnsupportedOperationException("An encrypted key can't be stored. Pass a Key object");
    }

    @Override
    public synchronized void engineSetCertificateEntry(String alias, Certificate certificate) throws KeyStoreException {
        if (engineContainsAlias(alias)) {
            throw new KeyStoreException("The alias " + alias + " exists already");
        }
        file.setTrusted(alias, certificate);
    }

    @Override
    public synchronized void engineDeleteEntry(String alias) throws KeyStoreException {
        if (!file.hasTrusted(alias) && !keysOf(alias).isEmpty()) {
            throw new KeyStoreException(alias + " is a key in the HSM. Delete it with its destroy(), or with cloudhsm-cli key delete");
        }
        file.delete(alias);
    }

    /** The file's entries come first. A TLS server without a configured alias takes the first key entry, and needs its certificate. */
    @Override
    public Enumeration<String> engineAliases() {
        Set<String> aliases = new LinkedHashSet<>(new TreeSet<>(file.aliases()));
        keys.find(new Template()).stream().map(HsmKey::label).sorted().forEach(aliases::add);
        aliases.remove("");
        return Collections.enumeration(aliases);
    }

    @Override
    public boolean engineContainsAlias(String alias) {
        return file.hasTrusted(alias) || file.hasChain(alias) || !keysOf(alias).isEmpty();
    }

    /** False for an ambiguous label. TLS servers get every key entry, and must start although other keys share a label. */
    @Override
    public boolean engineIsKeyEntry(String alias) {
        return !file.hasTrusted(alias) && keysOf(alias).size() == 1;
    }

    @Override
    public boolean engineIsCertificateEntry(String alias) {
        return file.hasTrusted(alias);
    }

    /** As in CloudHSM, only the entries of the file are counted. */
    @Override
    public int engineSize() {
        return file.aliases().size();
    }

    @Override
    public Certificate engineGetCertificate(String alias) {
        return file.certificate(alias);
    }

    @Override
    public Certificate[] engineGetCertificateChain(String alias) {
        return file.chain(alias);
    }

    @Override
    public String engineGetCertificateAlias(Certificate certificate) {
        return file.aliasOf(certificate);
    }

    @Override
    public Date engineGetCreationDate(String alias) {
        return file.creationDate(alias);
    }

    /** If the file refuses the chain, a key that was imported for this entry is destroyed. */
    private void setChain(String alias, Key key, char[] password, Certificate[] chain, HsmKey imported) throws KeyStoreException {
        try {
            if (key instanceof PrivateKey) {
                file.setChain(alias, password, chain);
            } else {
                file.delete(alias);
            }
        } catch (KeyStoreException e) {
            if (imported != null) {
                imported.destroy();
            }
            throw e;
        }
    }

    /** Returns the keys that an alias can mean. The two keys of a pair often have one label, and then it means the private one. */
    private List<HsmKey> keysOf(String alias) {
        List<HsmKey> found = alias.isEmpty() ? new ArrayList<>() : keys.find(new Template().set(CKA_LABEL, alias.getBytes(UTF_8)));
        prefer(found, key -> key.objectClass != CKO_PUBLIC_KEY);
        Certificate certificate = file.hasChain(alias) ? file.certificate(alias) : null;
        if (certificate != null && found.isEmpty()) {
            // The key has another label. The HSM can't search by CKA_PUBLIC_KEY_INFO.
            found = keys.find(new Template().set(CKA_CLASS, CKO_PRIVATE_KEY));
            found.removeIf(key -> !belongs(key, certificate));
        } else if (certificate != null) {
            prefer(found, key -> belongs(key, certificate));
        }
        return found;
    }

    private static void prefer(List<HsmKey> found, Predicate<HsmKey> better) {
        if (found.stream().anyMatch(better)) {
            found.removeIf(better.negate());
        }
    }

    private static boolean belongs(HsmKey key, Certificate certificate) {
        return Arrays.equals(key.publicKeyInfo(), certificate.getPublicKey().getEncoded());
    }
}
