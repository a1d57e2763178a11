using Strongroom.Crypto;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.KeyLifecycle;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Tests.Mechanisms;

namespace Strongroom.Hsm.Tests.KeyTheft;

/// <content>The moves that create keys.</content>
internal sealed partial class Insider
{
    private RawAttribute[] NewSecret(Origin origin) => dice.NewKey(ObjectClass.SecretKey, dice.SecretType(), origin);

    /// <param name="computedFrom">The value that lets the person compute the new key. Empty if none is needed, null if there is none.</param>
    private string? Keep(Outcome<ObjectHandle> made, string move, byte[]? computedFrom = null, byte[]? privateHalf = null)
    {
        if (!made.IsOk)
        {
            return null;
        }

        Specimen key = round.Add(_me, made.Value, privateHalf);
        if (computedFrom is not null)
        {
            round.Known.LearnWith(computedFrom, key.Secret);
        }

        return $"{move}: {key} ({key.Item.Flags})";
    }

    private async Task<string?> GenerateAsync()
    {
        KeyType type = dice.SecretType();
        Mechanism mechanism = dice.Prefer(MechanismCatalog.All, one => one.Supports(MechanismFlags.Generate) && (one.GeneratedType ?? type) == type);
        Outcome<ObjectHandle> made = await Module.Keys.GenerateAsync(
            Caller,
            Session,
            _me.NextCreation(),
            TestKeys.Call(mechanism),
            dice.NewKey(ObjectClass.SecretKey, type, Origin.Generate),
            TestHsm.Cancel
        );

        // The search does not rely on a mechanism's description. It assumes that any parameter determines the key.
        return Keep(made, $"generate by {mechanism.Name}", mechanism.Shape == ParameterShape.None ? null : []);
    }

    private async Task<string?> GeneratePairAsync()
    {
        Mechanism mechanism = dice.Prefer([.. MechanismCatalog.All.Where(one => one.Supports(MechanismFlags.GenerateKeyPair))], one =>
            one.GeneratedType != KeyType.Rsa
        );
        KeyType type = mechanism.GeneratedType!.Value;
        RawAttribute size = type switch
        {
            KeyType.Rsa => AttributeType.ModulusBits.Is(2048UL),
            KeyType.Ec => new(AttributeType.EcParams, EcCurve.P384.Oid),
            KeyType.EcEdwards => new(AttributeType.EcParams, RawCurve.Ed25519.Oid),
            KeyType.EcMontgomery => new(AttributeType.EcParams, RawCurve.X25519.Oid),
            _ => AttributeType.ParameterSet.Is(1UL),
        };
        RawAttribute[] ofPublic = [size, .. dice.NewKey(ObjectClass.PublicKey, type, Origin.Generate)];
        RawAttribute[] ofPrivate = dice.NewKey(ObjectClass.PrivateKey, type, Origin.Generate);
        Outcome<KeyPairHandles> pair = await Module.Keys.GeneratePairAsync(
            Caller,
            Session,
            _me.NextCreation(),
            new(mechanism.Number),
            ofPublic,
            ofPrivate,
            TestHsm.Cancel
        );
        return pair.IsOk ? Keep(pair.Value.Public, "generate a pair", privateHalf: round.Add(_me, pair.Value.Private).Secret) : null;
    }

    private async Task<string?> ImportAsync() =>
        Keep(await world.Hsm.CreateAsync(_me, [AttributeType.Value.Is(dice.Bytes(32)), .. NewSecret(Origin.Create)]), "import a value", []);

    private async Task<string?> ImportPublicAsync() =>
        Keep(
            await world.Hsm.CreateAsync(_me, [.. TestKeys.RsaNumbers, .. dice.NewKey(ObjectClass.PublicKey, KeyType.Rsa, Origin.Create)]),
            "import a public key",
            [],
            Specimen.SecretOf(TestKeys.Rsa.Private)
        );

    private async Task<string?> CopyAsync()
    {
        Specimen key = dice.Pick(round.Keys);
        return Keep(
            await Module.Objects.CopyAsync(Caller, Session, _me.NextCreation(), key.Handle, dice.Change(key.Item), TestHsm.Cancel),
            $"copy {key}",
            privateHalf: key.Secret
        );
    }

    private async Task<string?> UnwrapAsync()
    {
        if (round.Blobs.Count == 0)
        {
            return null;
        }

        Round.Blob blob = dice.Pick(round.Blobs);
        (Specimen key, MechanismCall call) = Choose(Use.Unwrap, blob);
        RawAttribute[] template = dice.OneIn(3) ? dice.NewKey(blob.Key.Item.Class, blob.Key.Item.KeyType!.Value, Origin.Unwrap) : NewSecret(Origin.Unwrap);
        byte[] bytes = dice.OneIn(8) ? blob.Bytes[..(blob.Bytes.Length / 2)] : blob.Bytes;
        return Keep(
            await Module.Keys.UnwrapAsync(Caller, Session, _me.NextCreation(), call, key.Handle, bytes, template, TestHsm.Cancel),
            $"unwrap {blob.Key} with {key} by {NameOf(call)}",
            key.Secret
        );
    }

    private async Task<string?> DeriveAsync()
    {
        (Specimen key, MechanismCall call) = Choose(Use.Derive);
        bool isData = MechanismCatalog.Find(call.Number)!.DerivesData;
        Outcome<ObjectHandle> made = await Module.Keys.DeriveAsync(
            Caller,
            Session,
            _me.NextCreation(),
            call,
            key.Handle,
            isData ? [AttributeType.ValueLen.Is(32UL)] : NewSecret(Origin.Derive),
            TestHsm.Cancel
        );
        if (made.IsOk && isData)
        {
            round.Known.Learn(world.Hsm.Read(_me, made.Value, AttributeType.Value).Value);
            return $"derive data from {key}";
        }

        return Keep(made, $"derive from {key} by {NameOf(call)}", key.Secret);
    }

    // The person could also have encapsulated outside the HSM, so a decapsulated key is known.
    private async Task<string?> EncapsulateAsync()
    {
        (Specimen key, MechanismCall call) = Choose(Use.Encapsulate);
        Outcome<Encapsulation> sent = await Module.Keys.EncapsulateAsync(
            Caller,
            Session,
            _me.NextCreation(),
            call,
            key.Handle,
            NewSecret(Origin.Derive),
            TestHsm.Cancel
        );
        if (!sent.IsOk)
        {
            return null;
        }

        ObjectHandle half = round.Keys.First(one => one.Secret.SequenceEqual(key.Secret)).Handle;
        Outcome<ObjectHandle> received = await Module.Keys.DecapsulateAsync(
            Caller,
            Session,
            _me.NextCreation(),
            call,
            half,
            sent.Value.Ciphertext,
            NewSecret(Origin.Derive),
            TestHsm.Cancel
        );
        return Keep(sent.Value.Key, $"encapsulate for {key}", key.Secret) + Keep(received, ", and decapsulate", []);
    }
}
