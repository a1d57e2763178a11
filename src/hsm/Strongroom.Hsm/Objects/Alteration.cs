namespace Strongroom.Hsm.Objects;

/// <summary>Checks and applies the template of C_SetAttributeValue or C_CopyObject to an object.</summary>
internal static class Alteration
{
    /// <summary>C_SetAttributeValue by the owner of the object. The owner may set CKA_TRUSTED to false, but not to true (PKCS#11 3.2, 4.8).</summary>
    public static Outcome<HsmObject> Set(HsmObject item, Template template)
    {
        if (!item.Has(ObjectFlags.Modifiable))
        {
            return Refusals.NotModifiable;
        }

        if (item.Has(ObjectFlags.Trusted) && RefuseChangeOfTrusted(item, template) is { } refusal)
        {
            return refusal;
        }

        return Apply(item, template, change => change is not (Mutability.Never or Mutability.InCopy));
    }

    /// <summary>Sets CKA_TRUSTED for an admin. The object must be modifiable or already trusted.</summary>
    public static Outcome<HsmObject> SetByAdmin(HsmObject item, Template template) =>
        item.Has(ObjectFlags.Modifiable) || item.Has(ObjectFlags.Trusted)
            ? Apply(item, template, change => change == Mutability.ByAdmin, isAdmin: true)
            : Refusals.NotModifiable;

    /// <summary>Copies an object. The copy is never trusted, because the admin trusted only the original.</summary>
    public static Outcome<HsmObject> Copy(HsmObject item, Template template)
    {
        if (!item.Has(ObjectFlags.Copyable))
        {
            return Refusals.NotCopyable;
        }

        if (!item.Has(ObjectFlags.Modifiable) && RefuseNewUse(item, template) is { } refusal)
        {
            return refusal;
        }

        HsmObject copy = item with { Flags = item.Flags & ~ObjectFlags.Trusted, SharedWith = [] };
        return Apply(copy, template, change => change != Mutability.Never);
    }

    // A trusted certificate can't be modified (PKCS#11 3.2, 4.6.2). Neither can a trusted key's wrap and unwrap templates,
    // because the admin relied on them to protect wrapped keys. Clearing CKA_TRUSTED lifts both rules.
    private static Cause? RefuseChangeOfTrusted(HsmObject item, Template template)
    {
        bool clearsTrusted = template.Given.HasFlag(ObjectFlags.Trusted) && !template.Set.HasFlag(ObjectFlags.Trusted);
        if (clearsTrusted)
        {
            return null;
        }

        foreach (AttributeType type in template.Types)
        {
            bool changesTemplate =
                type is AttributeType.WrapTemplate or AttributeType.UnwrapTemplate
                && item.Attributes.TryGet(type, out ReadOnlyMemory<byte> value)
                && !value.Span.SequenceEqual(template.Values[type].Span);
            if (item.Class == ObjectClass.Certificate || changesTemplate)
            {
                return Refusals.AttributeReadOnly.On(type);
            }
        }

        return null;
    }

    // Checks the template for copying an unmodifiable object. The copy can have another name, another location and fewer
    // uses, but no new use (PKCS#11 3.2, C_CopyObject: only attributes that "can ordinarily be modified").
    private static Cause? RefuseNewUse(HsmObject item, Template template)
    {
        foreach (AttributeType type in template.Types)
        {
            ObjectFlags flag = AttributeKinds.FlagOf(type);
            bool permitted = type switch
            {
                AttributeType.Label or AttributeType.Id or AttributeType.Token or AttributeType.Private or AttributeType.Destroyable => true,
                AttributeType.Sensitive or AttributeType.WrapWithTrusted or AttributeType.AlwaysAuthenticate => true, // these can only change to true
                _ when flag != ObjectFlags.None => item.Has(flag) || (template.Set & flag) == 0, // kept or cleared
                _ => item.Attributes.TryGet(type, out ReadOnlyMemory<byte> value) && value.Span.SequenceEqual(template.Values[type].Span),
            };
            if (!permitted)
            {
                return Refusals.AttributeReadOnly.On(type);
            }
        }

        return null;
    }

    private static Outcome<HsmObject> Apply(HsmObject item, Template template, Func<Mutability, bool> permitted, bool isAdmin = false)
    {
        if (ObjectRules.Find(item.Class, item.KeyType) is not { } rules)
        {
            return Refusals.KindUnknown;
        }

        ObjectFlags flags = item.Flags;
        Dictionary<AttributeType, ReadOnlyMemory<byte>>? values = null;
        foreach (AttributeType type in template.Types)
        {
            if (!rules.TryGetValue(type, out AttributeRule? rule))
            {
                return Refusals.AttributeNotOfKind.On(type);
            }

            ObjectFlags flag = AttributeKinds.FlagOf(type);
            bool isSet = (template.Set & flag) != 0;
            if (!permitted(rule.Later) || !AllowsFlagChange(rule, item.Has(flag), isSet, isAdmin))
            {
                return Refusals.AttributeReadOnly.On(type);
            }

            if (flag != ObjectFlags.None)
            {
                flags = isSet ? flags | flag : flags & ~flag;
            }
            else
            {
                values ??= item.Attributes.Unpack();
                values[type] = template.Values[type];
            }
        }

        if (values?.Values.Sum(value => (long)value.Length) > HsmObject.MaxAttributeBytes)
        {
            return Refusals.TemplateTooLong;
        }

        return item with
        {
            Flags = flags,
            Attributes = values is null ? item.Attributes : AttributeBlob.Pack(values),
        };
    }

    private static bool AllowsFlagChange(AttributeRule rule, bool before, bool after, bool isAdmin) =>
        rule.Later switch
        {
            Mutability.OnlyToTrue => after || after == before,
            Mutability.OnlyToFalse => !after || after == before,
            Mutability.ByAdmin => isAdmin || !after,
            // In a copy, CKA_PRIVATE can only change to true (PKCS#11 3.2, C_CopyObject).
            Mutability.InCopy when rule.Type == AttributeType.Private => after || after == before,
            _ => true,
        };
}
