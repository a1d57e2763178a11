using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Sessions;

namespace Strongroom.Hsm.KeyLifecycle;

/// <content>Creates objects from the caller's values, and generates keys.</content>
internal sealed partial class KeyMaker
{
    /// <summary>C_CreateObject.</summary>
    public ValueTask<Outcome<ObjectHandle>> CreateAsync(
        CallingInstance caller,
        SessionId session,
        CreationNumber creation,
        RawAttribute[] raw,
        CancellationToken cancel
    )
    {
        (raw, KeyTerms terms) = TakeUnique(raw, KeyTerms.None);
        return MakeOneAsync(caller, session, creation, () => Create(raw), terms, cancel);
    }

    /// <summary>C_GenerateKey.</summary>
    public ValueTask<Outcome<ObjectHandle>> GenerateAsync(
        CallingInstance caller,
        SessionId session,
        CreationNumber creation,
        MechanismCall call,
        RawAttribute[] raw,
        KeyTerms terms,
        CancellationToken cancel
    ) => MakeOneAsync(caller, session, creation, () => Generate(call, raw), terms, cancel);

    /// <summary>C_GenerateKeyPair.</summary>
    public async ValueTask<Outcome<KeyPairHandles>> GeneratePairAsync(
        CallingInstance caller,
        SessionId session,
        CreationNumber creation,
        MechanismCall call,
        RawAttribute[] rawPublic,
        RawAttribute[] rawPrivate,
        KeyTerms terms,
        CancellationToken cancel
    )
    {
        Outcome<RecentCreations.Result> made = await MakeAsync(caller, session, creation, () => GeneratePair(call, rawPublic, rawPrivate), terms, cancel);
        if (!made.IsOk)
        {
            return made.Cause;
        }

        // An earlier attempt may have run at another HSM. Its session keys are lost, and their handles are None.
        (ObjectHandle publicKey, ObjectHandle privateKey) = made.Value;
        if (privateKey == ObjectHandle.None)
        {
            return Refusals.HalfOfPairLost;
        }

        if (publicKey != ObjectHandle.None)
        {
            return new KeyPairHandles(publicKey, privateKey);
        }

        // A lost public key can be rebuilt from the private key.
        Outcome<HsmObject> stored = ring.FindOwned(privateKey, caller, Permission.MakeObjects);
        Outcome<NewObject> rebuilt = stored.Then(item => RefuseIfArenaFull(() => RebuildPublicKey(item, call, rawPublic)));
        if (!rebuilt.IsOk)
        {
            return Refusals.HalfOfPairLost;
        }

        using NewObject half = rebuilt.Value;
        ObjectKeeper.Build build = half.BuilderFor(stored.Value.Owner, sealedKeys, shares: [], KeyTerms.None);
        var added = await keeper.AddAsync(caller, session, creation, [(Token: false, build)], shares: [], isUnique: false, cancel);
        return added.IsOk ? new KeyPairHandles(added.Value.First, privateKey) : Refusals.HalfOfPairLost;
    }

    private Outcome<NewObject> RebuildPublicKey(HsmObject privateKey, MechanismCall call, RawAttribute[] raw)
    {
        if (MechanismCatalog.Find(call.Number) is not { GeneratedType: { } keyType } mechanism || keyType != privateKey.KeyType)
        {
            return Refusals.MechanismUnknown;
        }

        using KeyMaterial key = sealedKeys.Open(privateKey);
        RawAttribute[] components = key.ComponentsOfPublicKey();
        Outcome<CheckedTemplate> template = Template
            .DecodeNew(raw)
            .Then(given => CheckedTemplate.From(given, Origin.Generate, (ObjectClass.PublicKey, keyType)));
        if (!template.IsOk)
        {
            return template.Cause;
        }

        if (template.Value.Has(ObjectFlags.Token))
        {
            return Refusals.HalfOfPairLost; // only a session key is rebuilt
        }

        Outcome<KeyMaterial> publicKey = KeyImport.FromTemplate(ObjectClass.PublicKey, keyType, components, mode);
        return publicKey.Then(material => NewObject.Generated(template.Value, material, mechanism));
    }

    private Outcome<NewObject> Create(RawAttribute[] raw)
    {
        var decoded = Template.DecodeNew(raw).Then(given => CheckedTemplate.From(given, Origin.Create, expected: null));
        if (!decoded.IsOk)
        {
            return decoded.Cause;
        }

        CheckedTemplate template = decoded.Value;
        return template.KeyType is { } keyType
            ? KeyImport.FromTemplate(template.Class, keyType, raw, mode).Then(key => NewObject.Imported(template, key))
            : NewObject.WithoutKey(template);
    }

    private Outcome<NewObject> Generate(MechanismCall call, RawAttribute[] raw)
    {
        if (MechanismCatalog.Find(call.Number) is not { } mechanism || !mechanism.Supports(MechanismFlags.Generate))
        {
            return Refusals.MechanismUnknown;
        }

        return Template.DecodeNew(raw).Then(CheckTemplate).Then(GenerateFrom);

        Outcome<CheckedTemplate> CheckTemplate(Template given)
        {
            KeyType? keyType = mechanism.GeneratesTypeOfTemplate ? given.KeyType : mechanism.GeneratedType;
            return keyType is null
                ? Refusals.AttributeMissing.On(AttributeType.KeyType)
                : CheckedTemplate.From(given, Origin.Generate, (ObjectClass.SecretKey, keyType.Value));
        }

        Outcome<NewObject> GenerateFrom(CheckedTemplate template)
        {
            // A key from a password may be known outside the HSM, so it counts as imported.
            Outcome<KeyMaterial> generated = mechanism.GenerateKey(call, raw, mode);
            return mechanism.GeneratesFromPassword
                ? generated.Then(material => NewObject.Imported(template, material))
                : generated.Then(material => NewObject.Generated(template, material, mechanism));
        }
    }

    private Outcome<NewObject[]> GeneratePair(MechanismCall call, RawAttribute[] rawPublic, RawAttribute[] rawPrivate)
    {
        if (MechanismCatalog.Find(call.Number) is not { GeneratedType: { } keyType } mechanism || !mechanism.Supports(MechanismFlags.GenerateKeyPair))
        {
            return Refusals.MechanismUnknown;
        }

        var decoded = CombineHalves(Template.DecodeNew(rawPublic), Template.DecodeNew(rawPrivate));
        var templates = decoded.Then(given =>
            CombineHalves(
                CheckedTemplate.From(given.Public, Origin.Generate, (ObjectClass.PublicKey, keyType)),
                CheckedTemplate.From(given.Private, Origin.Generate, (ObjectClass.PrivateKey, keyType))
            )
        );
        if (!templates.IsOk)
        {
            return templates.Cause;
        }

        Outcome<KeyPair> generated = mechanism.GenerateKeyPair(call, rawPublic, mode);
        return generated.Then(pair => CreatePairObjects(pair, templates.Value.Public, templates.Value.Private, mechanism));
    }

    private static Outcome<NewObject[]> CreatePairObjects(KeyPair pair, CheckedTemplate publicTemplate, CheckedTemplate privateTemplate, Mechanism mechanism)
    {
        // NewObject.Generated owns the half that it gets, even if it fails. toRelease is always the other half.
        IDisposable? toRelease = pair.Private;
        try
        {
            Outcome<NewObject> publicKey = NewObject.Generated(publicTemplate, pair.Public, mechanism);
            if (!publicKey.IsOk)
            {
                return publicKey.Cause;
            }

            toRelease = publicKey.Value;
            Outcome<NewObject> privateKey = NewObject.Generated(privateTemplate, pair.Private, mechanism);
            if (!privateKey.IsOk)
            {
                return privateKey.Cause;
            }

            toRelease = null;
            return new[] { publicKey.Value, privateKey.Value };
        }
        finally
        {
            toRelease?.Dispose();
        }
    }

    // Returns both values, or the first refusal.
    private static Outcome<(T Public, T Private)> CombineHalves<T>(Outcome<T> publicHalf, Outcome<T> privateHalf) =>
        publicHalf.IsOk && privateHalf.IsOk ? (publicHalf.Value, privateHalf.Value) : (publicHalf.Cause ?? privateHalf.Cause)!;
}
