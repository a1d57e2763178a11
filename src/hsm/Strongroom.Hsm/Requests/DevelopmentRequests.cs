using System.Collections.Concurrent;
using System.Text;
using Strongroom.Files;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.KmsState;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Users;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Requests;

/// <summary>Empties a cluster of development mode, for any caller. All other clusters refuse these requests.</summary>
public sealed class DevelopmentRequests
{
    private static readonly Cause NotDevelopment = new(Rv.FunctionNotSupported, "only a cluster in development mode can be emptied");
    private static readonly Cause Configured = new(Rv.FunctionRejected, "admins have changed the cluster's settings, quorum, trust anchors or key partners");

    private readonly bool _isDevelopment;
    private readonly ClusterView _state;
    private readonly Committer _committer;
    private readonly Accounts _accounts;
    private readonly Journal _journal;

    // By user: a MAC of the password and the hash that matched last. Verifying a hash would take longer than the rest of a reset.
    private readonly ConcurrentDictionary<string, byte[]> _lastMatches = new();

    internal DevelopmentRequests(string cluster, ClusterView state, Committer committer, Accounts accounts, Journal journal)
    {
        _isDevelopment = DevelopmentCluster.HasId(cluster);
        _state = state;
        _committer = committer;
        _accounts = accounts;
        _journal = journal;
    }

    /// <summary>C_InitToken. It does not check the present PIN, because tests expect a token that has none yet.</summary>
    public ValueTask<Outcome> InitTokenAsync(CallingInstance caller, ReadOnlyMemory<byte> pin, ReadOnlyMemory<byte> label, CancellationToken cancel)
    {
        // The label ends at a zero byte or is padded with spaces. Bytes that are not UTF-8 become "?".
        string untilZero = Encoding.UTF8.GetString(label.Span).Split('\0')[0];
        string text = untilZero.Replace('\uFFFD', '?').TrimEnd(' ');
        return EmptyAsync(caller, pin, Role.Admin, text, cancel);
    }

    /// <summary>
    /// Deletes all objects and users, except "admin" and the crypto-user that the PIN names. Both get the PIN's password.
    /// Their logins continue if they already had that password.
    /// </summary>
    public ValueTask<Outcome> ResetAsync(CallingInstance caller, ReadOnlyMemory<byte> pin, CancellationToken cancel) =>
        EmptyAsync(caller, pin, Role.CryptoUser, label: null, cancel);

    private bool IsConfigured =>
        _state.Settings with { AutoJoin = false } != ClusterSettings.Default
        || _state.Quorum != QuorumSettings.Initial
        || !_state.Anchors.IsEmpty
        || !_state.Kms.Partners.IsEmpty;

    // Deletes all objects and users. Keeps "admin". If the role is CryptoUser, also keeps the user that the PIN names.
    private async ValueTask<Outcome> EmptyAsync(CallingInstance caller, ReadOnlyMemory<byte> pin, Role role, string? label, CancellationToken cancel)
    {
        if (!_isDevelopment)
        {
            return NotDevelopment;
        }

        if (!_state.Users.IsActive)
        {
            return Refusals.NotActive;
        }

        if (IsConfigured)
        {
            return Configured;
        }

        Outcome<(string Name, ReadOnlyMemory<byte> Password)> split = _state.Users.SplitPin(pin, role);
        Outcome done = split.IsOk ? UserNames.CheckPassword(split.Value.Password.Span, _state.Users.MinPasswordLength) : split.Cause;
        if (!done.IsOk)
        {
            return done;
        }

        List<UserRecord> remaining = [await FindOrCreateUserAsync(Role.Admin, UserNames.FirstAdmin, split.Value.Password, cancel)];
        List<string> deletedPaths = [.. _state.Objects.Handles.Select(ObjectRecord.PathOf)];
        if (role == Role.CryptoUser)
        {
            remaining.Add(await FindOrCreateUserAsync(role, split.Value.Name, split.Value.Password, cancel));
            deletedPaths.AddRange(_state.Kms.Deletions.Keys.Select(KmsRecords.PathOfDeletion));
        }

        deletedPaths.AddRange(_state.Users.All.Select(user => user.Path).Except(remaining.Select(user => user.Path)));
        IEnumerable<Change> written = remaining.Except(_state.Users.All).Select(user => Change.Put(user.Path, user.Write()));
        IEnumerable<Change> changes = written.Concat(deletedPaths.Select(Change.Delete));
        foreach (Change[] batch in changes.Chunk(Committer.ChangesPerProposal))
        {
            if (done.IsOk)
            {
                done = await _committer.TryAsync(_ => Proposal.Write(Outcome.Ok, batch), cancel);
            }
        }

        _state.TokenLabel = label;
        if (deletedPaths.Count > 0 || role == Role.Admin)
        {
            string detail = $"emptied in development mode: {deletedPaths.Count} records";
            _journal.LogManagement(caller, Events.Activate.Of(caller.Subject, done.Rv, user: null, Role.None, detail));
        }

        return done;
    }

    // Reuses the user's record if it has this password and no failures, lock or key. Else returns a new record.
    private async ValueTask<UserRecord> FindOrCreateUserAsync(Role role, string name, ReadOnlyMemory<byte> password, CancellationToken cancel)
    {
        UserRecord? user = _state.Users.Find(role, name);
        if (user is { Failures: 0, Locked: false, TokenKey.IsEmpty: true })
        {
            // Verifying the hash is slow. So _lastMatches caches a MAC of each user's last verified password.
            byte[] mac = new byte[32];
            ReadOnlyMemory<byte> hash = user.PasswordHash;
            HmacSha256.Compute(hash.Span, password.Span, mac);
            bool isCached = mac.AsSpan().SequenceEqual(_lastMatches.GetValueOrDefault(user.Path));
            if (isCached || await PasswordHash.VerifyAsync(password, hash, cancel))
            {
                _lastMatches[user.Path] = mac;
                return user;
            }
        }

        return new UserRecord(user?.Id ?? Accounts.GenerateUserId(), name, role, await _accounts.HashPasswordAsync(password, cancel), RandomNumber.Generate());
    }
}
