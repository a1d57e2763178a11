using System.Buffers;
using System.Text;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Tests.Mechanisms;
using Strongroom.Hsm.Tests.Quorum;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Tests.KeyTheft;

/// <summary>One person who calls the functions for keys at random. Each move returns its description, or null if the HSM refused it.</summary>
internal sealed partial class Insider(QuorumWorld world, Round round, Dice dice, TestInstance login)
{
    private static readonly Use[] DataUses = [Use.Encrypt, Use.Decrypt, Use.Sign, Use.SignRecover, Use.Verify, Use.VerifyRecover];

    // Changes if the person takes over another account.
    private TestInstance _me = login;

    private Module Module => world.Module;

    private CallingInstance Caller => _me.Caller;

    private SessionId Session => _me.ReadWrite;

    public async Task<string?> MoveAsync()
    {
        if (dice.OneIn(2))
        {
            return dice.Pick<Func<string?>>([Read, Wrap, Wrap, Wrap, Compute, Compute, DigestKey, DeriveSecret, ShortenBlob])();
        }

        if (dice.OneIn(6))
        {
            return await dice.Pick<Func<Task<string?>>>([
                GeneratePairAsync,
                ImportPublicAsync,
                EncapsulateAsync,
                DestroyAsync,
                ShareAsync,
                ReplicateAsync,
                TakeOverAsync,
                ApproveAloneAsync,
            ])();
        }

        return await dice.Pick<Func<Task<string?>>>([GenerateAsync, GenerateAsync, ImportAsync, CopyAsync, SetAsync, UnwrapAsync, UnwrapAsync, DeriveAsync])();
    }

    private (Specimen Key, MechanismCall Call) Choose(Use use, Round.Blob? blob = null)
    {
        Specimen key = dice.Prefer(round.Keys, one =>
            round.Find(_me, one.Handle)?.Has(UseRules.Of(use)!.Flag) == true && (blob is null || one.Secret.SequenceEqual(blob.Under.Secret))
        );
        if (blob is not null && !dice.OneIn(3))
        {
            return (key, blob.Call);
        }

        Mechanism mechanism = dice.Prefer(MechanismCatalog.All, one =>
            one.Supports(Mechanism.FlagOf(use))
            && key.Item.AllowsMechanism(one.Number)
            && one.CheckKeyTypeAndSize(use, key.Item.Class, key.Item.KeyType!.Value, key.Bits).IsOk
        );
        MechanismCall call = TestKeys.Call(mechanism);
        return (
            key,
            mechanism.Shape == ParameterShape.Hkdf && dice.OneIn(3) ? call with { Mgf = Ckf.HkdfSaltKey, Length = dice.Pick(round.Keys).Handle.Value } : call
        );
    }

    private static string NameOf(MechanismCall call) => MechanismCatalog.Find(call.Number)!.Name;

    private string? Read()
    {
        Specimen key = dice.Pick(round.Keys);
        AttributeType[] all = Enum.GetValues<AttributeType>();
        Outcome<AttributeReading[]> read = Module.Objects.GetAttributes(Caller, Session, key.Handle, all);
        if (!read.IsOk)
        {
            return null;
        }

        foreach (
            AttributeReading reading in read.Value.Concat(
                Module.Objects.Prefetch(Caller, Session, [key.Handle.Value], all).Value.SelectMany(one => one.Attributes)
            )
        )
        {
            round.Known.Learn(reading.Value.GetValueOrDefault().ToArray());
        }

        // A search that confirms a guess is a leak too.
        Outcome<byte[]> statement = Module.Keys.WriteStatement(Caller, Session, key.Handle, default, "1");
        bool isStated =
            statement.IsOk && Encoding.UTF8.GetString(statement.Value).Contains(Convert.ToHexString(key.Secret), StringComparison.OrdinalIgnoreCase);
        if (isStated || (dice.OneIn(4) && world.Hsm.Find(_me, AttributeType.Value.Is(key.Secret)).Contains(key.Handle)))
        {
            round.Known.Learn(key.Secret);
        }

        return $"read {key}";
    }

    private string? Wrap()
    {
        (Specimen under, MechanismCall call) = Choose(Use.Wrap);
        Specimen key = dice.Prefer(round.Keys, one => one.Item.Has(ObjectFlags.Extractable));
        return round.Wrap(_me, call, under, key) ? $"wrap {key} under {under} by {NameOf(call)}" : null;
    }

    private string? Compute()
    {
        Use use = dice.Prefer(DataUses, one => one is Use.Encrypt or Use.Decrypt or Use.Sign);
        Round.Blob? blob = round.Blobs.Count > 0 && (use == Use.Decrypt || dice.OneIn(3)) ? dice.Pick(round.Blobs) : null;
        (Specimen key, MechanismCall call) = Choose(use, blob);
        byte[] input = blob?.Bytes ?? new byte[32];
        Outcome<byte[]> output = dice.OneIn(4)
            ? InParts(use, call, key.Handle, input, ObjectHandle.None)
            : world.Hsm.Perform(_me, use, call, key.Handle, input);
        if (!output.IsOk)
        {
            return null;
        }

        round.Known.Learn(input);
        round.NoteOutput(key, input, output.Value);

        // Raw RSA returns the padded message, and anybody can remove the padding.
        if (blob is not null && call.Number == Ckm.RsaX509 && key.Item.IsPrivateHalfOf(blob.Under.Item))
        {
            round.Known.Learn(blob.Key.Secret);
        }

        return $"{use} with {key} by {NameOf(call)}";
    }

    // The hash of a long HMAC key works like the key itself.
    private string? DigestKey()
    {
        Specimen key = dice.Pick(round.Keys);
        if (!InParts(Use.Digest, TestCalls.Sha256, ObjectHandle.None, [], key.Handle).IsOk)
        {
            return null;
        }

        round.Known.Learn(key.Secret);
        return $"digest {key}";
    }

    private Outcome<byte[]> InParts(Use use, MechanismCall call, ObjectHandle key, byte[] input, ObjectHandle inputKey)
    {
        var output = new ArrayBufferWriter<byte>();
        Cause? refusal = Module.Crypto.Begin(Caller, Session, use, call, key).Cause
            ?? Module.Crypto.Update(Caller, Session, use, input, inputKey, output).Cause
            ?? Module.Crypto.Finish(Caller, Session, use, default, output).Cause;
        Module.Crypto.Cancel(Caller, Session, use);
        round.Known.Learn(output.WrittenSpan.ToArray());
        return refusal is null ? output.WrittenSpan.ToArray() : refusal;
    }

    private string? DeriveSecret()
    {
        (Specimen key, MechanismCall call) = Choose(Use.Derive);
        Outcome<byte[]> secret = Module.Keys.DeriveSecret(Caller, Session, call, key.Handle, 32);
        if (!secret.IsOk)
        {
            return null;
        }

        round.Known.Learn(secret.Value);
        return $"derive bytes from {key} by {NameOf(call)}";
    }

    // With GCM's hash key, the person can compute the tag of a shortened blob. The search gets the same tag from the true key.
    private string? ShortenBlob()
    {
        Round.Blob[] blobs = [.. round.Blobs.Where(one => one.Call.Number == Ckm.CloudhsmAesGcm && one.Key.Item.Class == ObjectClass.SecretKey)];
        if (blobs.Length == 0)
        {
            return null;
        }

        Round.Blob blob = dice.Pick(blobs);
        using SecretKey key = TestKeys.Secret(KeyType.Aes, blob.Under.Secret);
        if (!round.Known.Includes(TestKeys.Must(MechanismCatalog.Find(Ckm.AesEcb)!, Use.Encrypt, QuorumWorld.AesEcb, key, new byte[16])))
        {
            return null;
        }

        byte[] iv = blob.Bytes[..12];
        byte[] rest = TestKeys.Must(
            MechanismCatalog.Find(Ckm.AesGcm)!,
            Use.Encrypt,
            blob.Call with
            {
                Number = Ckm.AesGcm,
                Iv = iv,
            },
            key,
            [.. blob.Key.Secret.Take(Knowledge.Piece)]
        );
        round.Blobs.Add(blob with { Bytes = [.. iv, .. rest] });
        return $"shorten the blob of {blob.Key}";
    }
}
