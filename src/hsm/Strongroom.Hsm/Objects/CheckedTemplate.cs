namespace Strongroom.Hsm.Objects;

/// <summary>A new object's checked template with its defaults. It lacks attributes computed from the key.</summary>
internal sealed class CheckedTemplate
{
    // The default uses of keys in SoftHSM: all except derivation (setDefault in its P11Attributes.cpp), whichever function
    // creates the key. In addition, generated ML-KEM keys can encapsulate and decapsulate, but imported ones can't.
    private const ObjectFlags SoftHsmUses =
        ObjectFlags.Encrypt
        | ObjectFlags.Decrypt
        | ObjectFlags.Sign
        | ObjectFlags.SignRecover
        | ObjectFlags.Verify
        | ObjectFlags.VerifyRecover
        | ObjectFlags.Wrap
        | ObjectFlags.Unwrap;

    private CheckedTemplate(Template source, ObjectClass objectClass, KeyType? keyType)
    {
        Source = source;
        Class = objectClass;
        KeyType = keyType;
    }

    /// <summary>The original template, without defaults.</summary>
    public Template Source { get; }

    public ObjectClass Class { get; }

    public KeyType? KeyType { get; }

    public ObjectFlags Flags { get; private set; }

    /// <summary>Attributes that are not secret. The public components of the key are added later.</summary>
    public Dictionary<AttributeType, ReadOnlyMemory<byte>> Values { get; } = [];

    /// <summary>Checks a template against the tables.</summary>
    /// <param name="template">The caller's template, already merged with the CKA_UNWRAP_TEMPLATE of the unwrapping key.</param>
    /// <param name="expected">The class and key type that the mechanism creates, if it defines them. The template must have the same
    /// values, or omit them.</param>
    public static Outcome<CheckedTemplate> From(Template template, Origin origin, (ObjectClass Class, KeyType KeyType)? expected)
    {
        bool hasOtherClass = template.Class is not null && template.Class != expected?.Class;
        bool hasOtherKeyType = template.KeyType is not null && template.KeyType != expected?.KeyType;
        if (expected is not null && (hasOtherClass || hasOtherKeyType))
        {
            return Refusals.MechanismMakesOtherKind;
        }

        if ((template.Class ?? expected?.Class) is not { } objectClass)
        {
            return Refusals.AttributeMissing.On(AttributeType.Class);
        }

        bool isKey = objectClass is ObjectClass.PublicKey or ObjectClass.PrivateKey or ObjectClass.SecretKey;
        KeyType? keyType = isKey ? template.KeyType ?? expected?.KeyType : null;
        if (isKey && keyType is null)
        {
            return Refusals.AttributeMissing.On(AttributeType.KeyType);
        }

        return ObjectRules.Find(objectClass, keyType) is { } rules
            ? ApplyRules(template, origin, rules, objectClass, keyType, kindIsKnown: expected is not null)
            : Refusals.KindUnknown;
    }

    /// <summary>Sets the flags for the key's history.</summary>
    /// <param name="local">The key was generated in the HSM, not derived or imported.</param>
    /// <param name="alwaysSensitive">The key could never be read.</param>
    /// <param name="neverExtractable">The key could never leave the HSM, not even wrapped.</param>
    public void SetHistory(bool local, bool alwaysSensitive, bool neverExtractable)
    {
        ObjectFlags history = local ? ObjectFlags.Local : 0;
        history |= alwaysSensitive ? ObjectFlags.AlwaysSensitive : 0;
        history |= neverExtractable ? ObjectFlags.NeverExtractable : 0;
        Flags |= history & ObjectRules.FlagsOf(Class, KeyType);
    }

    public bool Has(ObjectFlags flag) => (Flags & flag) != 0;

    private static Outcome<CheckedTemplate> ApplyRules(
        Template template,
        Origin origin,
        IReadOnlyDictionary<AttributeType, AttributeRule> rules,
        ObjectClass objectClass,
        KeyType? keyType,
        bool kindIsKnown
    )
    {
        foreach (AttributeType type in template.Types)
        {
            if (!rules.TryGetValue(type, out AttributeRule? rule) || rule.RequirementFor(origin) == Given.Contradicts)
            {
                return Refusals.AttributeNotOfKind.On(type);
            }

            // Only an admin can set CKA_TRUSTED, and only later. It may be given as false, which is its default.
            bool setsAdminFlag = rule.Later == Mutability.ByAdmin && (template.Set & AttributeKinds.FlagOf(type)) != 0;
            if (rule.RequirementFor(origin) == Given.Never || setsAdminFlag)
            {
                return Refusals.AttributeReadOnly.On(type);
            }
        }

        var draft = new CheckedTemplate(template, objectClass, keyType);
        foreach (AttributeRule rule in rules.Values)
        {
            bool isSetByMechanism = kindIsKnown && rule.Type is (AttributeType.Class or AttributeType.KeyType);
            if (rule.RequirementFor(origin) == Given.Must && !isSetByMechanism && !template.Has(rule.Type))
            {
                return Refusals.AttributeMissing.On(rule.Type);
            }

            draft.AddValueOrDefault(rule, template, origin);
        }

        long totalBytes = draft.Values.Values.Sum(value => (long)value.Length);
        return totalBytes <= HsmObject.MaxAttributeBytes ? draft : Refusals.TemplateTooLong;
    }

    private void AddValueOrDefault(AttributeRule rule, Template template, Origin origin)
    {
        ObjectFlags flag = AttributeKinds.FlagOf(rule.Type);
        if (flag != ObjectFlags.None)
        {
            bool isGiven = (template.Given & flag) != 0;
            bool isSet = isGiven ? (template.Set & flag) != 0 : DefaultFlagValue(rule, origin, template.HasDefaultUses);
            Flags |= isSet ? flag : ObjectFlags.None;
        }
        else if (!rule.Secret && !IsComputed(rule.Type) && template.TryGet(rule.Type, out ReadOnlyMemory<byte> value))
        {
            Values.Add(rule.Type, value);
        }
    }

    // Returns the default of a boolean that the template omits. With hasDefaultUses, the usage flags follow SoftHSM.
    // Other defaults follow CloudHSM's guide: a generated secret key can sign and verify, and certificates are public.
    private bool DefaultFlagValue(AttributeRule rule, Origin origin, bool hasDefaultUses) =>
        (rule.Type, Class) switch
        {
            _ when hasDefaultUses && (AttributeKinds.FlagOf(rule.Type) & SoftHsmUses) != 0 => true,
            (AttributeType.Encapsulate or AttributeType.Decapsulate, _) when hasDefaultUses => KeyType == Objects.KeyType.MlKem && origin == Origin.Generate,
            (AttributeType.Sign or AttributeType.Verify, ObjectClass.SecretKey) => origin == Origin.Generate,
            (AttributeType.Private, ObjectClass.Certificate) => false,
            _ => rule.Default,
        };

    private bool IsComputed(AttributeType type) =>
        type is AttributeType.Class or AttributeType.KeyType or AttributeType.ModulusBits or AttributeType.CheckValue or AttributeType.ValueLen
        || (type == AttributeType.PublicKeyInfo && KeyType is not null);
}
