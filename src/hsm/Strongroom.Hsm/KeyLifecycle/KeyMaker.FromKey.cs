using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Sessions;

namespace Strongroom.Hsm.KeyLifecycle;

/// <content>Creates objects from another key: copies, and results of mechanisms that use the key.</content>
internal sealed partial class KeyMaker
{
    /// <summary>C_CopyObject.</summary>
    public ValueTask<Outcome<ObjectHandle>> CopyAsync(
        CallingInstance caller,
        SessionId session,
        CreationNumber creation,
        ObjectHandle source,
        RawAttribute[] raw,
        CancellationToken cancel
    ) => MakeOneAsync(caller, session, creation, () => Copy(caller, source, raw), KeyTerms.None, cancel);

    /// <summary>C_UnwrapKey.</summary>
    public ValueTask<Outcome<ObjectHandle>> UnwrapAsync(
        CallingInstance caller,
        SessionId session,
        CreationNumber creation,
        MechanismCall call,
        ObjectHandle unwrappingKey,
        ReadOnlyMemory<byte> wrapped,
        RawAttribute[] raw,
        KeyTerms terms,
        CancellationToken cancel
    )
    {
        (raw, terms) = TakeUnique(raw, terms);
        Outcome<NewObject> UnwrapWith(Mechanism mechanism, KeyLease key) => Unwrap(mechanism, call, key, wrapped, raw);
        Outcome<NewObject> Make() => MakeWithKey(Use.Unwrap, unwrappingKey, caller, call, UnwrapWith);
        return MakeOneAsync(caller, session, creation, Make, terms, cancel);
    }

    /// <summary>C_DeriveKey.</summary>
    public ValueTask<Outcome<ObjectHandle>> DeriveAsync(
        CallingInstance caller,
        SessionId session,
        CreationNumber creation,
        MechanismCall call,
        ObjectHandle baseKey,
        RawAttribute[] raw,
        CancellationToken cancel
    )
    {
        Outcome<NewObject> DeriveWith(Mechanism mechanism, KeyLease key) => Derive(caller, mechanism, call, key, raw);
        Outcome<NewObject> Make() => MakeWithKey(Use.Derive, baseKey, caller, call, DeriveWith);
        return MakeOneAsync(caller, session, creation, Make, KeyTerms.None, cancel);
    }

    /// <summary>Derives a generic secret and returns its value, in pinned memory that the caller must clear. No object is created.</summary>
    /// <param name="name">An unused session handle that names the secret in the audit log.</param>
    public Outcome<byte[]> DeriveSecret(CallingInstance caller, MechanismCall call, ObjectHandle baseKey, ulong length, out ObjectHandle name)
    {
        name = keeper.NewSessionHandle();
        if (Permissions.Check(logins.Current(caller), Permission.MakeObjects) is { IsOk: false } refusal)
        {
            return refusal.Cause;
        }

        RawAttribute[] raw =
        [
            new(AttributeType.Class, OpenAttributes.EncodeNumber((ulong)ObjectClass.SecretKey)),
            new(AttributeType.Sensitive, new byte[] { 0 }),
            new(AttributeType.Extractable, new byte[] { 1 }),
            new(AttributeType.ValueLen, OpenAttributes.EncodeNumber(length)),
        ];
        Outcome<NewObject> made = MakeWithKey(Use.Derive, baseKey, caller, call, (mechanism, key) => Derive(caller, mechanism, call, key, raw));
        if (!made.IsOk)
        {
            return made.Cause;
        }

        using NewObject secret = made.Value;
        Outcome<byte[]> value = secret.Reveal(ring, sealedKeys);
        secret.ReportToApprovals(value.Cause);
        return value;
    }

    /// <summary>C_EncapsulateKey.</summary>
    public async ValueTask<Outcome<Encapsulation>> EncapsulateAsync(
        CallingInstance caller,
        SessionId session,
        CreationNumber creation,
        MechanismCall call,
        ObjectHandle publicKey,
        RawAttribute[] raw,
        CancellationToken cancel
    )
    {
        byte[]? ciphertext = null; // set by Encapsulate, which does not run for a repeated request
        Outcome<NewObject> Encapsulate(Mechanism mechanism, KeyLease key)
        {
            Outcome<CheckedTemplate> template = CheckSecretTemplate(raw, AttributeType.EncapsulateTemplate, key.Object);
            var secret = template.Then(valid => mechanism.Encapsulate(call, key.Material, TargetOf(valid), mode, out ciphertext));
            return secret.Then(material => NewObject.Imported(template.Value, material));
        }

        Outcome<NewObject[]> Make() => MakeWithKey(Use.Encapsulate, publicKey, caller, call, Encapsulate).Then<NewObject[]>(key => new[] { key });
        Outcome<RecentCreations.Result> made = await MakeAsync(caller, session, creation, Make, KeyTerms.None, cancel);
        if (!made.IsOk)
        {
            return made.Cause;
        }

        // If an earlier attempt has stored the key, only that attempt had the matching ciphertext.
        return made.Value.IsNew ? new Encapsulation(ciphertext!, made.Value.First) : Refusals.CiphertextLost;
    }

    /// <summary>C_DecapsulateKey.</summary>
    public ValueTask<Outcome<ObjectHandle>> DecapsulateAsync(
        CallingInstance caller,
        SessionId session,
        CreationNumber creation,
        MechanismCall call,
        ObjectHandle privateKey,
        ReadOnlyMemory<byte> ciphertext,
        RawAttribute[] raw,
        CancellationToken cancel
    )
    {
        Outcome<NewObject> Decapsulate(Mechanism mechanism, KeyLease key)
        {
            Outcome<CheckedTemplate> template = CheckSecretTemplate(raw, AttributeType.DecapsulateTemplate, key.Object);
            var secret = template.Then(valid => mechanism.Decapsulate(call, key.Material, ciphertext.Span, TargetOf(valid), mode));
            return secret.Then(material => NewObject.Imported(template.Value, material));
        }

        return MakeOneAsync(caller, session, creation, () => MakeWithKey(Use.Decapsulate, privateKey, caller, call, Decapsulate), KeyTerms.None, cancel);
    }

    private Outcome<NewObject> Copy(CallingInstance caller, ObjectHandle source, RawAttribute[] raw)
    {
        Outcome<Template> template = Template.Decode(raw);
        Outcome<KeyLease> lease = template.IsOk ? ring.LeaseForCopy(source, caller) : template.Cause;
        if (!lease.IsOk)
        {
            return lease.Cause;
        }

        using KeyLease key = lease.Value;
        return Alteration.Copy(key.Object, template.Value).Then<NewObject>(copy => NewObject.CopyOf(copy, key));
    }

    private Outcome<NewObject> Unwrap(Mechanism mechanism, MechanismCall call, KeyLease key, ReadOnlyMemory<byte> wrapped, RawAttribute[] raw) =>
        MergeKeyTemplates(raw, AttributeType.UnwrapTemplate, key.Object)
            .Then(merged => CheckedTemplate.From(merged, Origin.Unwrap, expected: null))
            .Then<NewObject>(template =>
            {
                if (ring.CheckUnwrappedFlags(template.Flags) is { IsOk: false } refusal)
                {
                    return refusal.Cause;
                }

                if (template.KeyType is null)
                {
                    return Refusals.KindUnknown;
                }

                var unwrapped = mechanism.Unwrap(call, key.Material, wrapped.Span, TargetOf(template), mode);
                return unwrapped.Then(material => NewObject.Imported(template, material));
            });

    // HKDF's salt can be a second key. That key is checked like the base key: it must allow derivation, and its derive
    // template applies. Otherwise a caller could export an HMAC that is computed with the salt key.
    private Outcome<NewObject> Derive(CallingInstance caller, Mechanism mechanism, MechanismCall call, KeyLease key, RawAttribute[] raw)
    {
        return mechanism.OtherKeyOf(call) is { } saltHandle
            ? MakeWithKey(Use.Derive, saltHandle, caller, call, DeriveWithSalt)
            : Derive(mechanism, call, key, other: null, raw);

        Outcome<NewObject> DeriveWithSalt(Mechanism _, KeyLease salt) => Derive(mechanism, call with { OtherKey = salt.Material }, key, salt.Object, raw);
    }

    private Outcome<NewObject> Derive(Mechanism mechanism, MechanismCall call, KeyLease key, HsmObject? other, RawAttribute[] raw)
    {
        if (mechanism.DerivesData)
        {
            return DeriveData(mechanism, call, key, other, raw);
        }

        Outcome<CheckedTemplate> template = CheckSecretTemplate(raw, AttributeType.DeriveTemplate, key.Object, other);
        var derived = template.Then(valid => mechanism.Derive(call, key.Material, TargetOf(valid), mode));
        return derived.Then(material => NewObject.Derived(template.Value, material, key.Object));
    }

    // Derives a data object; the template gives its length. A key with a derive template can't be used for this.
    private Outcome<NewObject> DeriveData(Mechanism mechanism, MechanismCall call, KeyLease key, HsmObject? other, RawAttribute[] raw)
    {
        static bool HasDeriveTemplate(HsmObject? item) => item?.Attributes.TryGet(AttributeType.DeriveTemplate, out _) == true;
        if (HasDeriveTemplate(key.Object) || HasDeriveTemplate(other))
        {
            return Refusals.TemplateOfKeyViolated;
        }

        Outcome<Template> template = Template.DecodeNew(raw);
        if (!template.IsOk)
        {
            return template.Cause;
        }

        if (template.Value.Class is not (null or ObjectClass.Data))
        {
            return Refusals.MechanismMakesOtherKind;
        }

        var target = new KeyTarget(ObjectClass.SecretKey, KeyType.GenericSecret, ReadValueLength(template.Value));
        Outcome<KeyMaterial> derived = mechanism.Derive(call, key.Material, target, mode);
        if (!derived.IsOk)
        {
            return derived.Cause;
        }

        using KeyMaterial secret = derived.Value;
        return Create([
            .. raw.Where(attribute => attribute.Type is not (AttributeType.ValueLen or AttributeType.Class)),
            new RawAttribute(AttributeType.Class, OpenAttributes.EncodeNumber((ulong)ObjectClass.Data)),
            new RawAttribute(AttributeType.Value, ((SecretKey)secret).Value.ToArray()),
        ]);
    }

    // Checks that the caller may use an existing key, and calls `make` with it. If the creation is refused, the key's
    // approval is free again at once. Otherwise the approval stays reserved until the new object is stored.
    private Outcome<NewObject> MakeWithKey(
        Use use,
        ObjectHandle handle,
        CallingInstance caller,
        MechanismCall call,
        Func<Mechanism, KeyLease, Outcome<NewObject>> make
    )
    {
        if (MechanismCatalog.Find(call.Number, use) is not { } mechanism)
        {
            return Refusals.MechanismUnknown;
        }

        if (oracles.Admit(mechanism, use, caller.Subject.User) is { IsOk: false } refusal)
        {
            return refusal.Cause;
        }

        Outcome<KeyLease> lease = ring.UseWith(handle, use, caller, call);
        if (!lease.IsOk)
        {
            return lease.Cause;
        }

        using KeyLease key = lease.Value;
        Cause? notApproved = fips.RefuseUnapproved(mechanism, use, call, key, data: default);
        Outcome<NewObject> made = notApproved ?? RefuseIfArenaFull(() => make(mechanism, key));
        if (made.IsOk)
        {
            made.Value.AddApproval(key.Approval);
        }
        else
        {
            key.ReportResult(made.Cause);
        }

        return made;
    }

    // Checks the template of a derived or shared secret. The default key type is a generic secret.
    private static Outcome<CheckedTemplate> CheckSecretTemplate(RawAttribute[] raw, AttributeType templateType, params ReadOnlySpan<HsmObject?> keys) =>
        MergeKeyTemplates(raw, templateType, keys)
            .Then(merged => CheckedTemplate.From(merged, Origin.Derive, (ObjectClass.SecretKey, merged.KeyType ?? KeyType.GenericSecret)));

    private static KeyTarget TargetOf(CheckedTemplate template) => new(template.Class, template.KeyType!.Value, ReadValueLength(template.Source));

    private static int? ReadValueLength(Template template) =>
        template.GetNumber(AttributeType.ValueLen) is { } length ? (int)Math.Min(length, int.MaxValue) : null;

    // Merges the caller's template with the template (such as CKA_UNWRAP_TEMPLATE) of each key that is used.
    private static Outcome<Template> MergeKeyTemplates(RawAttribute[] raw, AttributeType templateType, params ReadOnlySpan<HsmObject?> keys)
    {
        Outcome<Template> template = Template.DecodeNew(raw);
        foreach (HsmObject? key in keys)
        {
            if (template.IsOk && key is not null && key.Attributes.TryGet(templateType, out ReadOnlyMemory<byte> required))
            {
                template = template.Value.MergedWith(required.Span);
            }
        }

        return template;
    }
}
