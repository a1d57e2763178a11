using Strongroom.Files;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.KeyLifecycle;

/// <summary>A new object with its key and attributes, before it has a handle and an owner. The key stays open until this is disposed.</summary>
internal sealed class NewObject(HsmObject draft, KeyMaterial? openKey) : IDisposable
{
    private const int CheckValueSize = 3;

    private readonly List<TakenApproval> _approvals = [];

    public bool IsToken => draft.Has(ObjectFlags.Token);

    public static Outcome<NewObject> WithoutKey(CheckedTemplate template)
    {
        Cause? refusal = template.Class == ObjectClass.Certificate ? AddCertificateAttributes(template) : null;
        return refusal is null ? new NewObject(DraftOf(template), openKey: null) : refusal;
    }

    /// <summary>Creates an imported key. Takes ownership of the material, even if it refuses.</summary>
    public static Outcome<NewObject> Imported(CheckedTemplate template, KeyMaterial material) => CreateWithKey(template, material);

    /// <summary>Creates a generated key. Takes ownership of the material, even if it refuses.</summary>
    public static Outcome<NewObject> Generated(CheckedTemplate template, KeyMaterial material, Mechanism mechanism)
    {
        template.SetHistory(local: true, alwaysSensitive: template.Has(ObjectFlags.Sensitive), neverExtractable: !template.Has(ObjectFlags.Extractable));
        template.Values[AttributeType.KeyGenMechanism] = OpenAttributes.EncodeNumber(mechanism.Number);
        bool isFromProvider = material is PostQuantumKey ? FipsModule.ComputesPostQuantum : FipsModule.Loaded is not null;
        return CreateWithKey(template, material, isFromProvider ? ObjectFlags.OfFipsProvider : ObjectFlags.None);
    }

    /// <summary>
    /// Creates a key that was derived from another one. Its history attributes (CKA_ALWAYS_SENSITIVE, CKA_NEVER_EXTRACTABLE) depend on the
    /// base key and on its own template (PKCS#11 3.2, 6.3.17). Takes ownership of the material, even if it refuses.
    /// </summary>
    public static Outcome<NewObject> Derived(CheckedTemplate template, KeyMaterial material, HsmObject baseKey)
    {
        template.SetHistory(
            local: false,
            alwaysSensitive: baseKey.Has(ObjectFlags.AlwaysSensitive) && template.Has(ObjectFlags.Sensitive),
            neverExtractable: baseKey.Has(ObjectFlags.NeverExtractable) && !template.Has(ObjectFlags.Extractable)
        );
        return CreateWithKey(template, material);
    }

    /// <summary>Creates a copy with its own reference to the source's key. The caller must dispose the lease.</summary>
    public static NewObject CopyOf(HsmObject copy, KeyLease source)
    {
        bool isRetained = source.HasMaterial && source.Material.TryRetain();
        return new(copy, isRetained ? source.Material : null);
    }

    /// <summary>Adds an approval that the creation needed. See <see cref="ReportToApprovals"/> for its use.</summary>
    public void AddApproval(TakenApproval? approval)
    {
        if (approval is not null)
        {
            _approvals.Add(approval);
        }
    }

    /// <summary>Reports the result to the approvals. Pass null for success, which uses them up.</summary>
    public void ReportToApprovals(Cause? cause) => _approvals.ForEach(approval => approval.End(cause));

    /// <summary>Returns the function that creates the object when its handle is known. The terms apply only to secret and private keys.</summary>
    public ObjectKeeper.Build BuilderFor(UserId owner, SealedKeys sealedKeys, UserRecord[] shares, KeyTerms terms) =>
        handle =>
        {
            byte[]? sealedKey = openKey is null ? null : sealedKeys.Seal(handle, openKey);
            HsmObject item = draft with { Handle = handle, Owner = owner, Version = 0, Sealed = sealedKey };
            if (draft.Class is not (ObjectClass.SecretKey or ObjectClass.PrivateKey))
            {
                return item;
            }

            UserId[] users = [.. shares.Select(user => user.Id)];
            return item with { SharedWith = users, ManageQuorum = terms.ManageQuorum, UseQuorum = terms.UseQuorum };
        };

    /// <summary>Returns a secret key's value in pinned memory. Refuses if its owner could not read it later.</summary>
    public Outcome<byte[]> Reveal(KeyRing ring, SealedKeys sealedKeys)
    {
        // The check needs the encrypted key, because it compares the value with those of trusted keys.
        if (openKey is not SecretKey key || !ring.OwnerMayRead(draft with { Sealed = sealedKeys.Seal(draft.Handle, key) }))
        {
            return Refusals.Secret;
        }

        byte[] value = GC.AllocateUninitializedArray<byte>(key.Value.Length, pinned: true);
        key.Value.CopyTo(value);
        return value;
    }

    public void Dispose() => openKey?.Release();

    private static Outcome<NewObject> CreateWithKey(CheckedTemplate template, KeyMaterial material, ObjectFlags origin = ObjectFlags.None)
    {
        // Always release the caller's reference, even after an exception. On success, the new object retains its own.
        using (material)
        {
            if (AddKeyAttributes(template, material) is { } refusal)
            {
                return refusal;
            }

            return new NewObject(DraftOf(template, origin), material.TryRetain() ? material : null);
        }
    }

    // Adds the attributes that are computed from the key. If the template contains one of them, it must have the same value.
    private static Cause? AddKeyAttributes(CheckedTemplate template, KeyMaterial material)
    {
        var rules = ObjectRules.Find(template.Class, template.KeyType)!;
        foreach ((AttributeType type, ReadOnlyMemory<byte> computed, _) in material.PublicAttributes())
        {
            bool differs = template.Source.TryGet(type, out var given) && !given.Span.SequenceEqual(computed.Span);
            if (type == AttributeType.PublicKeyInfo && differs && !given.IsEmpty) // an empty value counts as not given
            {
                return Refusals.AttributeContradictsKey.On(type);
            }

            if (type == AttributeType.PublicKeyInfo && KeyPairId.IsProvisional(template.Values.GetValueOrDefault(AttributeType.Id).Span))
            {
                template.Values[AttributeType.Id] = KeyPairId.Of(computed.Span);
            }

            bool isComputedOnRead = type is AttributeType.PublicKeyInfo or AttributeType.ModulusBits;
            if (!rules.ContainsKey(type) || isComputedOnRead)
            {
                continue;
            }

            // Points have two encodings and curves several names, so the bytes can differ. The import has already compared their meaning.
            if (differs && type is not (AttributeType.EcPoint or AttributeType.EcParams))
            {
                return Refusals.AttributeContradictsKey.On(type);
            }

            template.Values[type] = computed;
        }

        return AddCheckValue(template, material.CheckValue());
    }

    // PKCS#11 3.2, 4.6: without a URL, the object needs the certificate. With a URL, it needs both public key hashes.
    // The check value is the beginning of the certificate's SHA-1.
    private static Cause? AddCertificateAttributes(CheckedTemplate template)
    {
        ReadOnlyMemory<byte> certificate = template.Source.Values[AttributeType.Value];
        bool lacksHash = IsEmpty(AttributeType.HashOfSubjectPublicKey) || IsEmpty(AttributeType.HashOfIssuerPublicKey);
        bool isIncomplete = IsEmpty(AttributeType.Url) ? certificate.IsEmpty : lacksHash;
        if (isIncomplete)
        {
            return Refusals.CertificateNowhere;
        }

        Span<byte> hash = stackalloc byte[DigestAlgorithm.Sha1.Size];
        Digest.Compute(DigestAlgorithm.Sha1, certificate.Span, hash);
        return AddCheckValue(template, certificate.IsEmpty ? null : hash[..CheckValueSize].ToArray());

        bool IsEmpty(AttributeType type) => !template.Source.TryGet(type, out ReadOnlyMemory<byte> given) || given.IsEmpty;
    }

    // PKCS#11 3.2, 4.10.2: if the template contains a check value, it must be correct. An empty one means that the object has none.
    private static Cause? AddCheckValue(CheckedTemplate template, byte[]? computed)
    {
        bool isGiven = template.Source.TryGet(AttributeType.CheckValue, out ReadOnlyMemory<byte> given);
        if (isGiven && given.Length > 0 && !given.Span.SequenceEqual(computed))
        {
            bool providerLacksDes3 = computed is null && template.KeyType == KeyType.Des3;
            Cause refusal = providerLacksDes3 ? Refusals.NoCheckValueInProvider : Refusals.AttributeContradictsKey;
            return refusal.On(AttributeType.CheckValue);
        }

        bool isDeclined = isGiven && given.IsEmpty;
        if (computed is not null && !isDeclined)
        {
            template.Values[AttributeType.CheckValue] = computed;
        }

        return null;
    }

    private static HsmObject DraftOf(CheckedTemplate template, ObjectFlags origin = ObjectFlags.None) =>
        new()
        {
            Handle = ObjectHandle.None,
            Class = template.Class,
            KeyType = template.KeyType,
            Flags = template.Flags | origin,
            Owner = UserId.None,
            Attributes = AttributeBlob.Pack(template.Values),
        };
}
