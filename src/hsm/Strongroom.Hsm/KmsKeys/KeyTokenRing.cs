using System.Collections.Concurrent;
using Strongroom.Files;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.KmsState;
using Strongroom.Hsm.Sessions;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.KmsKeys;

/// <summary>
/// The only access to the keys of tokens. An enrolled KMS server gets a key only for the usage that is in the encrypted token, and only if
/// the key is not scheduled for deletion. Other statements of the server about a key are ignored.
/// </summary>
internal sealed class KeyTokenRing(ClusterView state, KeyTokenSecrets secrets, PassedTime passed) : IDisposable
{
    // Together with the keys of objects (ModuleOptions.LiveKeys) they fit into the locked memory.
    private const int Capacity = 4096;

    /// <summary>The longest waiting period before a key is deleted.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromDays(30);

    // By the hash of the encrypted token. With the id as key, a caller could get another key by giving a wrong id.
    private readonly OpenedCache<Sha256Name, KeyToken> _live = new(Capacity);
    private readonly ConcurrentDictionary<ulong, bool> _usedEpochs = new();
    private readonly HeldEpochs _heldEpochs = new(state.Kms, secrets.Epochs);

    /// <summary>Checks that the caller is an enrolled KMS server and that this HSM has the domain key.</summary>
    /// <remarks>Also sets <c>caller.Server</c>.</remarks>
    public Outcome AdmitKmsServer(CallingInstance caller)
    {
        EnrolledKmsServer? server = state.Kms.FindServerByKey(caller.Instance);
        caller.Server = server;
        Outcome permitted = Permissions.Check(server, Permission.UseKeyTokens);
        if (!permitted.IsOk)
        {
            return permitted;
        }

        if (!secrets.TryLoad()) // Without secrets, no KMS server was ever enrolled.
        {
            return Refusals.NotAKmsServer;
        }

        return _heldEpochs.CanSeal ? permitted : Refusals.KmsKeysComing;
    }

    /// <summary>Re-encrypts a token under the newest domain key, even while its key waits for deletion.</summary>
    public Outcome<ReadOnlyMemory<byte>> Renew(KmsKeyId id, ReadOnlyMemory<byte> token)
    {
        if (IsDeleted(id))
        {
            return Refusals.KmsKeyEnded;
        }

        try
        {
            // Always decrypt, even if the token needs no renewal: the KMS uses this call to find unusable keys.
            using Crypto.SecretBuffer encoded = secrets.Epochs.Tokens.OpenSecret(id.ToString(), token);
            bool isCurrent = Sealer.EpochOf(token) == state.Kms.SealingEpoch;
            return isCurrent ? token : (ReadOnlyMemory<byte>)secrets.Seal(id.ToString(), encoded.Span);
        }
        catch (Exception failure) when (failure is FormatException or UnknownEpochException)
        {
            return Refusals.KeyTokenWrong;
        }
    }

    /// <summary>Returns and clears the list of older epochs whose tokens were used since the last call.</summary>
    public IReadOnlyList<ulong> TakeUsedEpochs() => [.. _usedEpochs.Keys.Where(epoch => _usedEpochs.TryRemove(epoch, out _))];

    /// <summary>Returns the key of a token, with a reference that the caller must release.</summary>
    /// <param name="id">The key to which the token must belong.</param>
    /// <param name="usage">The required usage of the key; null: any.</param>
    public Outcome<KeyToken> Use(CallingInstance caller, KmsKeyId id, ReadOnlyMemory<byte> token, string? usage)
    {
        if (AdmitKmsServer(caller) is { IsOk: false } refusal)
        {
            return refusal.Cause;
        }

        if (FindDeletionTime(id) is not null)
        {
            return IsDeleted(id) ? Refusals.KmsKeyEnded : Refusals.KmsKeyEnding;
        }

        Outcome<KeyToken> opened = Open(id, token);
        if (opened.IsOk && usage is not null && opened.Value.Usage != usage)
        {
            opened.Value.Release();
            return Refusals.KmsKeyUsage;
        }

        return opened;
    }

    /// <summary>Returns the deletion time of a key that is scheduled for deletion. Returns null for other keys.</summary>
    public DateTimeOffset? FindDeletionTime(KmsKeyId id) => state.Kms.DeletionTimes.TryGetValue(id.ToString(), out DateTimeOffset end) ? end : null;

    /// <summary>Returns the end of a waiting period that starts now, in whole seconds.</summary>
    public DateTimeOffset DeletionTimeAfter(TimeSpan wait) => DateTimeOffset.FromUnixTimeSeconds((passed.Look().Wall + wait).ToUnixTimeSeconds());

    /// <summary>Whether a key is permanently deleted.</summary>
    public bool IsDeleted(KmsKeyId id) => FindDeletionTime(id) is { } end && IsDeleted(end);

    /// <summary>Whether a key with this deletion time is permanently deleted.</summary>
    public bool IsDeleted(DateTimeOffset end) => passed.IsOver(end, MaxWait);

    /// <summary>Key pairs for use outside the HSM.</summary>
    public PairPool Pairs { get; } = new();

    public void Dispose()
    {
        Pairs.Dispose();
        _live.Dispose();
    }

    private Outcome<KeyToken> Open(KmsKeyId id, ReadOnlyMemory<byte> token)
    {
        Sha256Name tokenHash = Sha256Name.Of(token.Span);
        if (_live.Retain(tokenHash) is { } cached)
        {
            if (cached.Id == id && secrets.Epochs.Has(cached.Epoch))
            {
                return MarkEpochAsUsed(cached);
            }

            cached.Release();
            return Refusals.KeyTokenWrong;
        }

        try
        {
            using Crypto.SecretBuffer encoded = secrets.Epochs.Tokens.OpenSecret(id.ToString(), token);
            KeyToken opened = KeyToken.Decode(id, encoded.Span) with { Epoch = Sealer.EpochOf(token) };
            opened.TryRetain(); // one reference for the cache, and one for the caller
            _live.AddOrReplace(tokenHash, opened);
            return MarkEpochAsUsed(opened);
        }
        catch (UnknownEpochException) when (state.Kms.Epochs.GetValueOrDefault(Sealer.EpochOf(token)) is { Begun: null })
        {
            return Refusals.KmsKeysComing; // The epoch has not begun, and its key has not reached this HSM yet.
        }
        catch (Exception failure) when (failure is FormatException or UnknownEpochException)
        {
            return Refusals.KeyTokenWrong;
        }
    }

    // Remembers the epoch of a used token, so that this epoch is kept.
    private KeyToken MarkEpochAsUsed(KeyToken token)
    {
        if (token.Epoch != state.Kms.SealingEpoch)
        {
            _usedEpochs[token.Epoch] = true;
        }

        return token;
    }
}
