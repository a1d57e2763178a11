package strongroom.jce.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.regex.Pattern;
import strongroom.jce.encoding.Bytes;
import strongroom.jce.encoding.Software;

/**
 * The local part of a key store: a PKCS#12 file with certificates and no secrets. As in CloudHSM's files, an alias is
 * stored as the hexadecimal form of its UTF-8, because PKCS#12 ignores case.
 */
final class CertificateFile {
    /** PKCS#12 stores a chain only with a private key. This is the P-256 key with the value 1. */
    private static final byte[] PLACEHOLDER =
            Bytes.fromHex("3041020100301306072a8648ce3d020106082a8648ce3d030107042730250201010420" + String.format("%064x", 1));

    /** Printable text with a letter, digit or pictogram. It does not begin with a space or a combining mark. */
    private static final Pattern NAME = Pattern.compile("(?![\\p{Z}\\p{M}])(?=.*[\\p{Lu}\\p{Ll}\\p{Lo}\\p{Nd}\\p{So}])\\P{Cc}*|");

    private final KeyStore file = Software.pkcs12();

    private interface Access<T> {
        T run() throws KeyStoreException;
    }

    void load(InputStream in, char[] password) throws IOException, NoSuchAlgorithmException, CertificateException {
        file.load(in, password);
    }

    void store(OutputStream out, char[] password) throws IOException, NoSuchAlgorithmException, CertificateException {
        try {
            file.store(out, password);
        } catch (KeyStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    List<String> aliases() {
        List<String> aliases = Collections.list(read(file::aliases));
        aliases.replaceAll(CertificateFile::decode);
        return aliases;
    }

    boolean hasChain(String alias) {
        return read(() -> file.isKeyEntry(encode(alias)));
    }

    boolean hasTrusted(String alias) {
        return read(() -> file.isCertificateEntry(encode(alias)));
    }

    /** No file shows whether "6361" is a plain alias or stands for "ca". So both find its certificate. */
    Certificate certificate(String alias) {
        return read(() -> file.getCertificate(file.containsAlias(encode(alias)) ? encode(alias) : alias));
    }

    Certificate[] chain(String alias) {
        return read(() -> file.getCertificateChain(encode(alias)));
    }

    Date creationDate(String alias) {
        return read(() -> file.getCreationDate(encode(alias)));
    }

    String aliasOf(Certificate certificate) {
        String stored = read(() -> file.getCertificateAlias(certificate));
        return stored == null ? null : decode(stored);
    }

    void setChain(String alias, char[] password, Certificate[] chain) throws KeyStoreException {
        try {
            PrivateKey placeholder = Software.keyFactory("EC").generatePrivate(new PKCS8EncodedKeySpec(PLACEHOLDER));
            file.setKeyEntry(encode(alias), placeholder, password == null ? new char[0] : password, chain);
        } catch (InvalidKeySpecException e) {
            throw new KeyStoreException(e);
        }
    }

    void setTrusted(String alias, Certificate certificate) throws KeyStoreException {
        file.setCertificateEntry(encode(alias), certificate);
    }

    void delete(String alias) throws KeyStoreException {
        file.deleteEntry(encode(alias));
    }

    /** A plain PKCS#12 file, such as a list of trusted certificates, has its aliases as they are. */
    private String encode(String alias) throws KeyStoreException {
        return !isEncoded(alias) && file.containsAlias(alias) ? alias : Bytes.toHex(alias.getBytes(UTF_8));
    }

    private static String decode(String stored) {
        return isEncoded(stored) ? new String(Bytes.fromHex(stored), UTF_8) : stored;
    }

    /** Plain aliases such as "ca", "dead" and "2024" are hexadecimal too, but their bytes are not the UTF-8 of a name. */
    private static boolean isEncoded(String stored) {
        if (stored.length() % 2 != 0 || !stored.matches("[0-9a-fA-F]*")) {
            return false;
        }
        String text = new String(Bytes.fromHex(stored), UTF_8);
        return Bytes.toHex(text.getBytes(UTF_8)).equalsIgnoreCase(stored) && NAME.matcher(text).matches();
    }

    private static <T> T read(Access<T> access) {
        try {
            return access.run();
        } catch (KeyStoreException e) {
            throw new IllegalStateException("Call load() first", e);
        }
    }
}
