package com.amazonaws.cloudhsm.jce.provider;

import com.amazonaws.cloudhsm.jce.jni.exception.AttributeException;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMap;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyReferenceSpec;
import java.security.Key;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.NoSuchProviderException;
import java.security.Provider;
import java.security.UnrecoverableKeyException;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.KeySpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import strongroom.jce.keys.HsmKey;
import strongroom.jce.keys.JavaKey;
import strongroom.jce.keys.Keys;
import strongroom.jce.keys.Templates;
import strongroom.jce.store.HsmKeyStore;

/** The key store of type CloudHSM, which can also find keys by their attributes. */
public final class KeyStoreWithAttributes extends KeyStore {
    private final Keys keys;

    private KeyStoreWithAttributes(CloudHsmProvider provider, String type) {
        super(new HsmKeyStore(provider.hsmKeys()), provider, type);
        keys = provider.hsmKeys();
    }

    public static KeyStoreWithAttributes getInstance(String type) throws KeyStoreException {
        return of(KeyStore.getInstance(type));
    }

    public static KeyStoreWithAttributes getInstance(String type, String provider) throws KeyStoreException, NoSuchProviderException {
        return of(KeyStore.getInstance(type, provider));
    }

    public static KeyStoreWithAttributes getInstance(String type, Provider provider) throws KeyStoreException {
        return of(KeyStore.getInstance(type, provider));
    }

    /** Returns the only key that matches a {@link KeyAttributesMap} or a {@link KeyReferenceSpec}, or null if none matches. */
    public Key getKey(KeySpec spec) throws KeyStoreException, UnrecoverableKeyException, InvalidKeySpecException {
        List<Key> found = getKeys(spec);
        if (found.size() > 1) {
            throw new UnrecoverableKeyException(found.size() + " keys match " + spec + ". Add attributes, or call getKeys()");
        }
        return found.isEmpty() ? null : found.get(0);
    }

    /** Returns all keys that match. An empty map matches every key. */
    public List<Key> getKeys(KeySpec spec) throws KeyStoreException, InvalidKeySpecException {
        // Throws if load() has not been called.
        size();
        List<Key> found = new ArrayList<>();
        find(spec).stream().filter(Objects::nonNull).map(JavaKey::of).forEach(found::add);
        return found;
    }

    private List<HsmKey> find(KeySpec spec) throws InvalidKeySpecException {
        if (spec instanceof KeyReferenceSpec) {
            return Collections.singletonList(keys.byHandle(((KeyReferenceSpec) spec).getKeyReferenceValue()));
        }
        if (!(spec instanceof KeyAttributesMap)) {
            throw new InvalidKeySpecException("Keys are found by a KeyAttributesMap or a KeyReferenceSpec");
        }
        try {
            return keys.find(Templates.forSearch((KeyAttributesMap) spec));
        } catch (AttributeException e) {
            throw new InvalidKeySpecException(e.getMessage(), e);
        }
    }

    private static KeyStoreWithAttributes of(KeyStore plain) throws KeyStoreException {
        if (!(plain.getProvider() instanceof CloudHsmProvider)) {
            throw new KeyStoreException("A key store of type " + plain.getType() + " has no attributes. Use the type CloudHSM");
        }
        return new KeyStoreWithAttributes((CloudHsmProvider) plain.getProvider(), plain.getType());
    }
}
