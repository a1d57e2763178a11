package strongroom.jce.keys;

import static java.nio.charset.StandardCharsets.UTF_8;
import static strongroom.jce.library.Pkcs11.*;

import com.amazonaws.cloudhsm.jce.jni.MldsaAlgorithm;
import com.amazonaws.cloudhsm.jce.jni.exception.AttributeException;
import com.amazonaws.cloudhsm.jce.provider.attributes.EcParams;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttribute;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttributesMap;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyType;
import com.amazonaws.cloudhsm.jce.provider.attributes.ObjectClassType;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import strongroom.jce.encoding.Bytes;
import strongroom.jce.encoding.Der;
import strongroom.jce.encoding.KeyEncodings;
import strongroom.jce.library.Template;

/** Turns CloudHSM's attributes into templates of PKCS#11, with the defaults of CloudHSM's JCE provider. */
public final class Templates {
    private Templates() {}

    /** Returns the template for a new key. {@code objectClass} is one of CKO_…_KEY. */
    public static Template forNewKey(long objectClass, KeyKind kind, KeyAttributesMap attributes) {
        Template template = withDefaults(objectClass, kind, attributes);
        if (kind == KeyKind.EDDSA && !template.has(CKA_EC_PARAMS)) {
            template.set(CKA_EC_PARAMS, EcParams.EC_CURVE_ED25519.clone());
        }
        return template;
    }

    /** A wrapped key contains its own curve. */
    public static Template forUnwrappedKey(KeyKind kind, KeyAttributesMap attributes) {
        return withDefaults(kind.isSecret() ? CKO_SECRET_KEY : CKO_PRIVATE_KEY, kind, attributes);
    }

    private static Template withDefaults(long objectClass, KeyKind kind, KeyAttributesMap attributes) {
        Template template = new Template().set(CKA_CLASS, objectClass).set(CKA_KEY_TYPE, kind.number).set(CKA_TOKEN, false);
        boolean encrypts = kind != KeyKind.EDDSA && kind != KeyKind.MLDSA;
        if (objectClass != CKO_PRIVATE_KEY) {
            template.set(CKA_VERIFY, true).set(CKA_ENCRYPT, encrypts).set(CKA_WRAP, encrypts);
        }
        if (objectClass != CKO_PUBLIC_KEY) {
            template.set(CKA_SIGN, true).set(CKA_DECRYPT, encrypts).set(CKA_UNWRAP, encrypts);
        }
        add(template, kind, attributes);
        if (template.number(CKA_CLASS) != objectClass || template.number(CKA_KEY_TYPE) != kind.number) {
            throw new AttributeException("OBJECT_CLASS or KEY_TYPE does not match the new " + kind.algorithm + " key", null);
        }
        return template;
    }

    public static Template forSearch(KeyAttributesMap attributes) {
        Template template = new Template();
        KeyType type = (KeyType) attributes.get(KeyAttribute.KEY_TYPE);
        add(template, type == null ? null : KeyKind.of(type), attributes);
        return template;
    }

    private static void add(Template template, KeyKind kind, KeyAttributesMap attributes) {
        for (KeyAttribute attribute : KeyAttribute.values()) {
            Object value = attributes.get(attribute);
            try {
                if (value != null) {
                    add(template, kind, attribute, value);
                }
            } catch (IllegalArgumentException e) {
                throw new AttributeException(attribute + " is not valid: " + e.getMessage(), e);
            }
        }
    }

    private static void add(Template template, KeyKind kind, KeyAttribute attribute, Object value) {
        long type = attribute.pkcs11Type();
        if (attribute == KeyAttribute.SIZE) {
            addSize(template, kind, (Integer) value);
        } else if (value instanceof Boolean) {
            template.set(type, (boolean) (Boolean) value);
        } else if (value instanceof Integer) {
            template.set(type, (long) (Integer) value);
        } else if (value instanceof String) {
            template.set(type, ((String) value).getBytes(UTF_8));
        } else if (value instanceof KeyType) {
            template.set(type, KeyKind.of((KeyType) value).number);
        } else if (value instanceof ObjectClassType) {
            template.set(type, value == ObjectClassType.SECRET_KEY ? CKO_SECRET_KEY : value == ObjectClassType.PUBLIC_KEY ? CKO_PUBLIC_KEY : CKO_PRIVATE_KEY);
        } else if (value instanceof MldsaAlgorithm) {
            template.set(type, ((MldsaAlgorithm) value).ordinal() + 1L);
        } else if (value instanceof ECParameterSpec) {
            template.set(type, KeyEncodings.curve((ECParameterSpec) value));
        } else if (value instanceof ECPoint) {
            // EC_PARAMS is declared before EC_POINT, so the template has it already.
            template.set(type, Der.encode(Der.OCTETS, KeyEncodings.point((ECPoint) value, KeyEncodings.coordinateSize(template.bytes(CKA_EC_PARAMS)))));
        } else {
            template.set(type, encode(kind, attribute, (byte[]) value));
        }
    }

    private static void addSize(Template template, KeyKind kind, int bits) {
        if (kind == KeyKind.DESEDE) {
            // PKCS#11 gives these keys no length. Java's own providers do not count the parity bits.
            if (bits != 192 && bits != 168) {
                throw new IllegalArgumentException("a DESede key has 192 bits");
            }
        } else if (bits <= 0 || bits % 8 != 0) {
            throw new IllegalArgumentException("it counts bits and must be a positive multiple of 8");
        } else {
            template.set(CKA_VALUE_LEN, bits / 8L);
        }
    }

    private static byte[] encode(KeyKind kind, KeyAttribute attribute, byte[] value) {
        switch (attribute) {
            case ID:
            case EC_PARAMS:
                return value.clone();
            case EC_POINT:
                return kind == KeyKind.EDDSA ? Der.encode(Der.OCTETS, KeyEncodings.ed25519Public(value)) : value.clone();
            case VALUE:
                return kind == KeyKind.EDDSA ? KeyEncodings.ed25519Private(value) : kind == KeyKind.EC ? Bytes.unsigned(value) : value.clone();
            default:
                return Bytes.unsigned(value);
        }
    }
}
