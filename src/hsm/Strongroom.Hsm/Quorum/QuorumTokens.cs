using System.Formats.Cbor;
using Strongroom.Files;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Settings;

namespace Strongroom.Hsm.Quorum;

/// <summary>
/// The quorum tokens of this HSM. They are only in memory. A token ends when it is used, when it expires (by the boot clock, which nobody can change), when the
/// login that requested it ends, and when the process ends.
/// </summary>
internal sealed class QuorumTokens(string cluster, string hsm, Logins logins, BootClock clock)
{
    /// <summary>Maximum number of tokens of one HSM. This is CloudHSM's limit.</summary>
    public const int MaxTokens = 1024;

    /// <summary>
    /// Maximum number of attempts with one token. Only one operation can succeed with it. The limit restricts what failed attempts reveal, for
    /// example about a padding.
    /// </summary>
    public const int MaxTries = 5;

    // The second format also names the operation.
    private const int Format = 1;
    private const int FormatWithOperation = 2;
    private const int NonceSize = 16;

    // Guards the dictionary and the tokens in it. Held only for accesses to the dictionary.
    private readonly Lock _lock = new();
    private readonly Dictionary<Sha256Name, QuorumToken> _tokens = []; // by the hash of their approval data
    private int _deletions; // guarded by _lock

    /// <param name="login">The caller's login. No other login may use the token.</param>
    /// <param name="key">None for the admins' services.</param>
    /// <param name="lifetime">How long the token may wait for its approvals.</param>
    /// <param name="operation">The only operation that may use the token. Null: any operation of the service.</param>
    public Outcome<QuorumToken> Issue(
        CallingInstance caller,
        Login login,
        QuorumService service,
        ObjectHandle key,
        TimeSpan lifetime,
        NamedOperation? operation = null
    )
    {
        byte[] data = EncodeApprovalData(login, service, key, operation);
        lock (_lock)
        {
            RemoveEndedTokens();
            bool isOfAdmins = service is QuorumService.User or QuorumService.Quorum or QuorumService.Cluster;
            if (isOfAdmins && _tokens.Values.Any(token => token.Service == service && token.Login.User == login.User))
            {
                return Refusals.QuorumTokenThere;
            }

            if (_tokens.Count >= MaxTokens)
            {
                return Refusals.TooManyQuorumTokens;
            }

            var issued = new QuorumToken(caller, login, service, key, operation, data, clock.Now + lifetime);
            _tokens.Add(Sha256Name.Of(data), issued);
            return issued;
        }
    }

    /// <summary>Returns the token of this login with this approval data; null if it has expired, was used, or belongs to another login.</summary>
    public QuorumToken? Find(CallingInstance caller, Login login, ReadOnlySpan<byte> approvalData)
    {
        lock (_lock)
        {
            RemoveEndedTokens();
            return _tokens.TryGetValue(Sha256Name.Of(approvalData), out QuorumToken? token) && token.IsFor(caller, login) ? token : null;
        }
    }

    /// <summary>Adds the valid signers. If there are enough, the time limit for using the token starts.</summary>
    public void SetSigners(QuorumToken token, IReadOnlyList<(UserId User, ReadOnlyMemory<byte> Key)> signers, bool isEnough, TimeSpan approvedFor)
    {
        lock (_lock)
        {
            token.Signers = signers;
            if (isEnough && !token.IsApproved)
            {
                token.IsApproved = true;
                token.Expires = clock.Now + approvedFor;
            }
        }
    }

    /// <summary>Removes a matching, approved token. Returns false if there is none.</summary>
    /// <param name="isGood">Checks that a token's signers may still approve.</param>
    /// <param name="judgeOnly">If true, only checks that there is such a token, and does not remove it.</param>
    public bool TryTake(
        CallingInstance caller,
        Login? login,
        QuorumService service,
        ObjectHandle key,
        Func<QuorumToken, bool> isGood,
        bool judgeOnly,
        out TakenApproval? approval,
        NamedOperation? operation = null
    )
    {
        approval = null;
        lock (_lock)
        {
            RemoveEndedTokens();
            foreach ((Sha256Name name, QuorumToken token) in _tokens)
            {
                if (
                    token.IsApproved
                    && token.Service == service
                    && token.Key == key
                    && (token.Operation is null || token.Operation.Value.Covers(operation))
                    && token.IsFor(caller, login)
                    && isGood(token)
                )
                {
                    if (!judgeOnly)
                    {
                        _tokens.Remove(name);
                        approval = new TakenApproval(this, token, _deletions);
                    }

                    return true;
                }
            }

            return false;
        }
    }

    /// <summary>Makes a token usable again after its operation was refused, if it has tries left.</summary>
    /// <param name="deletions">The count of deletions when the token was taken. After any deletion, it stays used.</param>
    public void GiveBack(QuorumToken token, int deletions)
    {
        lock (_lock)
        {
            if (deletions == _deletions && ++token.Failures < MaxTries)
            {
                _tokens.Add(Sha256Name.Of(token.ApprovalData), token);
            }
        }
    }

    /// <summary>Returns all valid tokens, with the time until they expire.</summary>
    public IReadOnlyList<(QuorumToken Token, int Signers, TimeSpan Left)> List()
    {
        lock (_lock)
        {
            RemoveEndedTokens();
            TimeSpan now = clock.Now;
            return [.. _tokens.Values.Select(token => (token, token.Signers.Count, token.Expires - now))];
        }
    }

    /// <param name="user">If set, deletes only this user's tokens.</param>
    /// <param name="only">If set, deletes only the token whose approval data has this hash.</param>
    public void Delete(UserId? user, Sha256Name? only = null)
    {
        lock (_lock)
        {
            _deletions++;
            foreach ((Sha256Name name, QuorumToken token) in _tokens)
            {
                if ((user is null || token.Login.User == user) && (only is null || name == only))
                {
                    _tokens.Remove(name);
                }
            }
        }
    }

    // Removes tokens that have expired or whose login has ended.
    private void RemoveEndedTokens()
    {
        TimeSpan now = clock.Now;
        foreach ((Sha256Name name, QuorumToken token) in _tokens)
        {
            if (token.Expires <= now || !ReferenceEquals(token.Caller.Login, token.Login) || !logins.IsValid(token.Login))
            {
                _tokens.Remove(name);
            }
        }
    }

    // Encodes what approvers read and sign: [format, cluster, HSM, service, role, user, key, nonce]. For a named
    // operation, the array continues with the operation, its target and the target's role.
    private byte[] EncodeApprovalData(Login login, QuorumService service, ObjectHandle key, NamedOperation? operation)
    {
        Span<byte> nonce = stackalloc byte[NonceSize];
        RandomSource.Fill(nonce);
        var writer = new CborWriter(CborConformanceMode.Canonical);
        writer.WriteStartArray(operation is null ? 8 : 11);
        writer.WriteInt32(operation is null ? Format : FormatWithOperation);
        writer.WriteTextString(cluster);
        writer.WriteTextString(hsm);
        writer.WriteInt32((int)service);
        writer.WriteInt32((int)login.Role);
        writer.WriteTextString(login.Name);
        writer.WriteUInt64(key.Value);
        writer.WriteByteString(nonce);
        if (operation is { } named)
        {
            writer.WriteInt32((int)named.Operation);
            writer.WriteTextString(named.SignedTarget);
            writer.WriteInt32((int)named.Role);
        }

        writer.WriteEndArray();
        return writer.Encode();
    }
}
