using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Sessions;

namespace Strongroom.Hsm.Lifecycle;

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
    ) => MakeOneAsync(caller, session, creation, () => Create(raw), KeyTerms.None, cancel);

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
        return made.IsOk ? new KeyPairHandles(made.Value.First, made.Value.Second) : made.Cause;
    }

    private Outcome<NewObject> Create(RawAttribute[] raw) =>
        Template
            .DecodeNew(raw)
            .Then(given => CheckedTemplate.From(given, Origin.Create, null))
            .Then(template =>
                template.KeyType is { } keyType
                    ? KeyImport.FromTemplate(template.Class, keyType, raw, mode).Then(material => NewObject.Of(template, material))
                    : NewObject.WithoutKey(template)
            );

    private Outcome<NewObject> Generate(MechanismCall call, RawAttribute[] raw)
    {
        if (MechanismCatalog.Find(call.Number) is not { } mechanism || !mechanism.Supports(MechanismFlags.Generate))
        {
            return Refusals.MechanismUnknown;
        }

        return Template
            .DecodeNew(raw)
            .Then(given =>
                (mechanism.GeneratesTypeOfTemplate ? given.KeyType : mechanism.GeneratedType) is { } keyType
                    ? CheckedTemplate.From(given, Origin.Generate, (ObjectClass.SecretKey, keyType))
                    : Refusals.AttributeMissing.On(AttributeType.KeyType)
            )
            .Then(template => mechanism.GenerateKey(call, raw, mode).Then(material => NewObject.Generated(template, material, mechanism)));
    }

    private Outcome<NewObject[]> GeneratePair(MechanismCall call, RawAttribute[] rawPublic, RawAttribute[] rawPrivate)
    {
        if (MechanismCatalog.Find(call.Number) is not { GeneratedType: { } keyType } mechanism || !mechanism.Supports(MechanismFlags.GenerateKeyPair))
        {
            return Refusals.MechanismUnknown;
        }

        return Both(Template.DecodeNew(rawPublic), Template.DecodeNew(rawPrivate))
            .Then(given =>
                Both(
                    CheckedTemplate.From(given.Public, Origin.Generate, (ObjectClass.PublicKey, keyType)),
                    CheckedTemplate.From(given.Private, Origin.Generate, (ObjectClass.PrivateKey, keyType))
                )
            )
            .Then(templates =>
                mechanism
                    .GenerateKeyPair(call, rawPublic, mode)
                    .Then(pair =>
                        PairOf(NewObject.Generated(templates.Public, pair.Public, mechanism), NewObject.Generated(templates.Private, pair.Private, mechanism))
                    )
            );
    }

    private static Outcome<NewObject[]> PairOf(Outcome<NewObject> publicKey, Outcome<NewObject> privateKey)
    {
        Outcome<(NewObject Public, NewObject Private)> both = Both(publicKey, privateKey);
        if (both.IsOk)
        {
            return new[] { both.Value.Public, both.Value.Private };
        }

        foreach (Outcome<NewObject> half in (Outcome<NewObject>[])[publicKey, privateKey])
        {
            if (half.IsOk)
            {
                half.Value.Dispose();
            }
        }

        return both.Cause;
    }

    private static Outcome<(T Public, T Private)> Both<T>(Outcome<T> publicHalf, Outcome<T> privateHalf) =>
        publicHalf.IsOk && privateHalf.IsOk ? (publicHalf.Value, privateHalf.Value) : (publicHalf.Cause ?? privateHalf.Cause)!;
}
