using System.Buffers;
using System.Buffers.Binary;
using System.Diagnostics;
using Strongroom.Audit;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.KmsKeys;
using Strongroom.Hsm.KmsKeys.Ciphertexts;
using Strongroom.Hsm.KmsState;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Operations;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Time;
using Strongroom.Store;
using Strongroom.Store.Commits;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.Requests;

/// <summary>
/// All requests that enrolled KMS servers can make. They create keys, which are returned as encrypted tokens, and use the keys of tokens.
/// The HSM stores nothing about these keys except the ids of keys that are scheduled for deletion.
/// </summary>
public sealed partial class KeyTokenRequests
{
    private const int MaxRandomBytes = 1024;

    private static readonly TokenUse EncryptUse = new(AuditOperation.SealData, Mechanisms.Use.Encrypt, KeyAlgorithm.Symmetric);
    private static readonly TokenUse DecryptUse = new(AuditOperation.OpenData, Mechanisms.Use.Decrypt, KeyAlgorithm.Symmetric);

    private readonly ClusterView _state;
    private readonly Committer _committer;
    private readonly Journal _journal;
    private readonly OperationCounters _counters;
    private readonly KeyTokenSecrets _secrets;
    private readonly KeyTokenRing _ring;
    private readonly FipsGuard _fips;
    private readonly KeyTokenMaker _maker;
    private readonly Clock _clock;
    private readonly StoreClusterId _cluster;

    internal KeyTokenRequests(
        ClusterView state,
        Committer committer,
        Journal journal,
        KeyTokenSecrets tokenSecrets,
        OperationCounters counters,
        ModuleOptions options,
        ClusterKeys keys,
        KeyTokenRing tokenRing,
        FipsGuard fips,
        ClusterMode mode
    )
    {
        _state = state;
        _committer = committer;
        _journal = journal;
        _secrets = tokenSecrets;
        _counters = counters;
        _clock = new Clock(options.Clock, options.BootClock);
        _cluster = keys.Cluster;
        _ring = tokenRing;
        _fips = fips;
        _maker = new KeyTokenMaker(_secrets, _clock, mode);
    }

    /// <summary>Writes the original metadata key, which encrypts the KMS's records. Only metadata keys leave the HSM.</summary>
    public Outcome GetMetadataKey(CallingInstance caller, IBufferWriter<byte> output) => RevealMetadataKeys(caller, () =>
        {
            using SecretBuffer key = _secrets.Derive("metadata");
            output.Write(key.Span);
        });

    /// <summary>Writes the metadata keys of the epochs 2 to newest, each as its epoch (8 bytes) and the key.</summary>
    public Outcome GetMetadataKeys(CallingInstance caller, ulong newest, IBufferWriter<byte> output)
    {
        // List the epochs before checking the caller. Then a withdrawn server never gets the key of a later epoch.
        ulong[] epochs = ListHeldLaterEpochs(newest);
        return RevealMetadataKeys(caller, () =>
        {
            foreach (ulong epoch in epochs)
            {
                using SecretBuffer key = _secrets.Epochs.DeriveMetadataKey(epoch);
                BinaryPrimitives.WriteUInt64BigEndian(output.GetSpan(sizeof(ulong)), epoch);
                output.Advance(sizeof(ulong));
                output.Write(key.Span);
            }
        });
    }

    /// <summary>
    /// Returns the metadata keys, which encrypt the KMS's records, so that this HSM can verify a copy of the records.
    /// The caller must dispose the result. Null if the cluster has no KMS.
    /// </summary>
    /// <param name="newest">The last epoch to include.</param>
    public ClusterKeys? DeriveRecordKeys(ulong newest = ulong.MaxValue)
    {
        if (!_secrets.TryLoad())
        {
            return null;
        }

        var keys = new ClusterKeys(_cluster);
        keys.Add(1, _secrets.Derive("metadata")); // the first epoch's key does not come from a domain key
        foreach (ulong epoch in ListHeldLaterEpochs(newest))
        {
            keys.Add(epoch, _secrets.Epochs.DeriveMetadataKey(epoch));
        }

        return keys;
    }

    /// <summary>Whether this HSM can open a token, as tested by renewing it. For checking a copy of the KMS.</summary>
    public bool CanOpen(KmsKeyId id, ReadOnlyMemory<byte> token) => _secrets.TryLoad() && _ring.Renew(id, token).IsOk;

    /// <summary>Creates a key. For RSA this takes tenths of a second.</summary>
    public Outcome<MadeToken> Make(CallingInstance caller, KmsCall call, string spec, string usage) =>
        RunLogged(caller, Events.MakeKeyToken, call, () => _maker.Make(call.Key, spec, usage));

    /// <summary>Encrypts with a symmetric key.</summary>
    /// <param name="context">The encryption context in its canonical form.</param>
    /// <param name="data">The data to encrypt; null: random bytes are generated.</param>
    /// <param name="draw">Number of random bytes to generate.</param>
    /// <param name="revealed">Receives the generated bytes; null: they are not returned.</param>
    public Outcome<ReadOnlyMemory<byte>> Seal(
        CallingInstance caller,
        KmsCall call,
        ReadOnlyMemory<byte> token,
        ReadOnlyMemory<byte> context,
        ReadOnlyMemory<byte>? data,
        int draw,
        IBufferWriter<byte>? revealed
    ) => UseToken<ReadOnlyMemory<byte>>(caller, EncryptUse, call, token, KeySpec.EncryptDecrypt, key =>
        {
            if (!IsSymmetric(key))
            {
                return Refusals.KmsAlgorithm;
            }

            if (data is { } given)
            {
                return (ReadOnlyMemory<byte>)KmsCiphertext.Seal(key, context.Span, given.Span);
            }

            if (draw is < 1 or > MaxRandomBytes)
            {
                return Refusals.TooLong;
            }

            using SecretBuffer drawn = SecretBuffer.Random(draw);
            revealed?.Write(drawn.Span);
            return (ReadOnlyMemory<byte>)KmsCiphertext.Seal(key, context.Span, drawn.Span);
        });

    /// <summary>Generates a key pair for use outside the HSM, and encrypts its private key in PKCS#8.</summary>
    public Outcome<(ReadOnlyMemory<byte> Ciphertext, ReadOnlyMemory<byte> PublicKey)> SealPair(
        CallingInstance caller,
        KmsCall call,
        ReadOnlyMemory<byte> token,
        ReadOnlyMemory<byte> context,
        string spec,
        IBufferWriter<byte>? revealed
    ) => UseToken<(ReadOnlyMemory<byte>, ReadOnlyMemory<byte>)>(caller, EncryptUse, call, token, KeySpec.EncryptDecrypt, key =>
        {
            if (!IsSymmetric(key) || KeySpec.Find(spec) is not { Class: ObjectClass.PrivateKey } pairSpec)
            {
                return Refusals.KmsKeySpec;
            }

            // Checks that the cluster's mode allows the spec. The usage does not matter for that.
            var allowed = _maker.FindAllowedSpec(spec, pairSpec.Row.Usages.First());
            if (!allowed.IsOk)
            {
                return allowed.Cause;
            }

            using KeyMaterial pair = _ring.Pairs.Take(allowed.Value);
            using SecretBuffer encoded = pair.EncodeForWrapping().Value;
            revealed?.Write(encoded.Span);
            ReadOnlyMemory<byte> ciphertext = KmsCiphertext.Seal(key, context.Span, encoded.Span);
            ReadOnlyMemory<byte> publicKey = KeyTokenMaker.PublicKeyOf(pair);
            return (ciphertext, publicKey);
        });

    /// <summary>Decrypts a ciphertext of <see cref="Seal"/>.</summary>
    public Outcome Open(
        CallingInstance caller,
        KmsCall call,
        ReadOnlyMemory<byte> token,
        ReadOnlyMemory<byte> context,
        ReadOnlyMemory<byte> ciphertext,
        IBufferWriter<byte> output
    ) =>
        UseDecrypted<bool>(caller, call, token, context, ciphertext, data =>
            {
                output.Write(data.Span);
                return true;
            })
            .WithoutValue();

    /// <summary>Decrypts data and encrypts it again with another key or context. The data does not leave the HSM.</summary>
    public Outcome<ReadOnlyMemory<byte>> Reseal(
        CallingInstance caller,
        KmsCall source,
        ReadOnlyMemory<byte> token,
        ReadOnlyMemory<byte> context,
        ReadOnlyMemory<byte> ciphertext,
        KmsKeyId to,
        ReadOnlyMemory<byte> toToken,
        ReadOnlyMemory<byte> toContext
    ) =>
        UseDecrypted(caller, source, token, context, ciphertext, data =>
            UseToken<ReadOnlyMemory<byte>>(caller, EncryptUse, source with { Key = to }, toToken, KeySpec.EncryptDecrypt, target =>
                IsSymmetric(target)
                    ? (ReadOnlyMemory<byte>)KmsCiphertext.Seal(target, toContext.Span, data.Span)
                    : (Outcome<ReadOnlyMemory<byte>>)Refusals.KmsAlgorithm
            )
        );

    /// <summary>Signs, verifies, encrypts, decrypts or computes a shared secret, with an asymmetric key or an HMAC key.</summary>
    /// <param name="algorithm">The name of the algorithm in AWS's API.</param>
    /// <param name="data">See <see cref="KeyAlgorithm.Work"/>.</param>
    public Outcome Use(
        CallingInstance caller,
        KmsCall call,
        ReadOnlyMemory<byte> token,
        Use use,
        string algorithm,
        bool isDigest,
        ReadOnlyMemory<byte> data,
        ReadOnlyMemory<byte> signature,
        IBufferWriter<byte> output
    ) =>
        UseToken<bool>(caller, new TokenUse(AuditOperation.UseKeyToken, use, KeyAlgorithm.FindKnownName(algorithm)), call, token, usage: null, key =>
            {
                if (KeyAlgorithm.Find(algorithm, key, use) is not { } implementation)
                {
                    return Refusals.KmsAlgorithm;
                }

                Cause? refusal = implementation.MechanismOf(isDigest) is { } equivalent ? _fips.RefuseUnapproved(use, equivalent, key.Key, data.Span) : null;
                Outcome done = refusal ?? implementation.Run(use, key.Key, isDigest, data.Span, signature.Span, output);
                return done.IsOk ? true : done.Cause;
            })
            .WithoutValue();

    /// <summary>Returns a new public key, with which a customer wraps key material to import it.</summary>
    public Outcome<ImportKey> BeginImport(CallingInstance caller, KmsCall call, string wrappingSpec) =>
        RunLogged(caller, Events.BeginKeyImport, call, () => _maker.BeginImport(call.Key, wrappingSpec));

    /// <summary>Imports wrapped key material. Only an HSM for tests also takes material that is not wrapped.</summary>
    public Outcome<MadeToken> FinishImport(
        CallingInstance caller,
        KmsCall call,
        ReadOnlyMemory<byte> importToken,
        string algorithm,
        ReadOnlyMemory<byte> wrapped,
        string spec,
        string usage,
        bool isForTests
    ) =>
        RunLogged(caller, Events.FinishKeyImport, call, () =>
            algorithm == KeyTokenMaker.NotWrapped && !isForTests
                ? Refusals.KmsImportNotWrapped
                : _maker.FinishImport(call.Key, importToken, algorithm, wrapped, spec, usage)
        );

    /// <summary>Re-encrypts tokens under the newest domain key, so that older domain keys are not needed any more.</summary>
    /// <returns>For each token a new one, or why it can't be re-encrypted. A token of the newest epoch is returned unchanged.</returns>
    public Outcome<IReadOnlyList<Outcome<ReadOnlyMemory<byte>>>> Renew(CallingInstance caller, IReadOnlyList<(KmsKeyId Key, ReadOnlyMemory<byte> Token)> tokens)
    {
        Outcome permitted = _ring.AdmitKmsServer(caller);
        return permitted.IsOk ? tokens.Select(token => _ring.Renew(token.Key, token.Token)).ToArray() : permitted.Cause;
    }

    /// <summary>
    /// Stores the oldest epoch in which a server still has key tokens. An epoch can end when no server needs it.
    /// The reported epoch can go down, because the server's records may have been replaced by an older copy.
    /// </summary>
    /// <param name="oldest">0 reports nothing, and only asks for the newest epoch.</param>
    /// <returns>The newest epoch.</returns>
    public async ValueTask<Outcome<ulong>> ReportOldestEpochAsync(CallingInstance caller, ulong oldest, CancellationToken cancel)
    {
        Outcome done = _ring.AdmitKmsServer(caller);
        string? server = done.IsOk ? caller.Server?.Name : null;
        bool isNewReport = server is not null && oldest > 0 && _state.Kms.Renewals.GetValueOrDefault(server) != oldest;
        if (isNewReport)
        {
            if (oldest > _state.Kms.SealingEpoch)
            {
                return Refusals.KmsEpochUnknown;
            }

            done = await _committer.TryAsync(view => ProposeOldestEpoch(view, server!, oldest), cancel);
        }

        return done.IsOk ? _state.Kms.SealingEpoch : done.Cause;
    }

    private static Proposal<Outcome> ProposeOldestEpoch(ISealedView view, string server, ulong oldest) =>
        view.Version(KmsRecords.PathOfServer(server)) is null
            ? Proposal.Refuse<Outcome>(Refusals.NotAKmsServer)
            : Proposal.Write(Outcome.Ok, Change.Put(KmsRecords.PathOfRenewal(server), KmsRecords.Write(new Renewal(server, oldest))));

    // Returns the epochs from 2 to newest whose domain key this HSM has, in ascending order.
    private ulong[] ListHeldLaterEpochs(ulong newest)
    {
        var afterFirst = _state.Kms.Epochs.Values.Where(epoch => epoch.Number > 1 && epoch.Number <= newest);
        var held = afterFirst.Where(epoch => _secrets.Epochs.Has(epoch.Number, epoch.Check));
        return [.. held.Select(epoch => epoch.Number).Order()];
    }

    private static bool IsSymmetric(KeyToken key) => key.Key is SecretKey;

    // Decrypts a ciphertext with a token's symmetric key, passes the plaintext to the work, and then clears it.
    private Outcome<T> UseDecrypted<T>(
        CallingInstance caller,
        KmsCall call,
        ReadOnlyMemory<byte> token,
        ReadOnlyMemory<byte> context,
        ReadOnlyMemory<byte> ciphertext,
        Func<SecretBuffer, Outcome<T>> work
    ) => UseToken<T>(caller, DecryptUse, call, token, KeySpec.EncryptDecrypt, key =>
        {
            if (!IsSymmetric(key))
            {
                return Refusals.KmsAlgorithm;
            }

            using SecretBuffer? data = KmsCiphertext.Open(key, context.Span, ciphertext.Span);
            return data is null ? Refusals.KmsCiphertext : work(data);
        });

    // Uses the key of a token, and counts and logs the result.
    private Outcome<T> UseToken<T>(
        CallingInstance caller,
        TokenUse use,
        KmsCall call,
        ReadOnlyMemory<byte> token,
        string? usage,
        Func<KeyToken, Outcome<T>> work
    )
    {
        long began = Stopwatch.GetTimestamp();
        Outcome<KeyToken> key = _ring.Use(caller, call.Key, token, usage);
        Outcome<T> done = key.Cause!; // replaced below unless the token was refused
        if (key.IsOk)
        {
            try
            {
                done = work(key.Value);
            }
            finally
            {
                key.Value.Release();
            }
        }

        AuditSubject who = caller.Subject;
        _counters.Count(use.Use, use.Algorithm, who.Role, done.Rv, began);
        _journal.LogKmsUse(who, use.Operation, call, done.Rv);
        return done;
    }

    // Checks that the caller is an enrolled KMS server, runs the work, and logs the result.
    private Outcome<T> RunLogged<T>(CallingInstance caller, DetailEvent kind, KmsCall call, Func<Outcome<T>> work)
    {
        Outcome permitted = _ring.AdmitKmsServer(caller);
        Outcome<T> done = permitted.IsOk ? work() : permitted.Cause;
        _journal.LogManagement(caller, kind, call.ToString(), done.Rv);
        return done;
    }

    private Outcome RevealMetadataKeys(CallingInstance caller, Action write)
    {
        Outcome permitted = _ring.AdmitKmsServer(caller);
        if (permitted.IsOk)
        {
            write();
        }

        _journal.LogManagement(caller, Events.GetMetadataKey, detail: null, permitted.Rv);
        return permitted;
    }

    /// <summary>A use of a token's key, as the audit log and the metrics name it.</summary>
    private readonly record struct TokenUse(AuditOperation Operation, Use Use, string? Algorithm);
}
