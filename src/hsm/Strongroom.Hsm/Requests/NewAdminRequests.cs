using System.Security.Cryptography;
using Strongroom.Files;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Users;
using Strongroom.Store.Commits;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.Requests;

/// <summary>Creates admins who choose their own password and approval key.</summary>
public sealed class NewAdminRequests
{
    private readonly ModuleOptions _options;
    private readonly ClusterKeys _keys;
    private readonly UserTable _users;
    private readonly Committer _committer;
    private readonly Accounts _accounts;
    private readonly QuorumGate _gate;
    private readonly Journal _journal;

    internal NewAdminRequests(
        ModuleOptions options,
        ClusterKeys keys,
        ClusterView state,
        Committer committer,
        Accounts accounts,
        QuorumGate gate,
        Journal journal
    )
    {
        _options = options;
        _keys = keys;
        _users = state.Users;
        _committer = committer;
        _accounts = accounts;
        _gate = gate;
        _journal = journal;
    }

    /// <summary>Encrypts a newcomer's password and key for <see cref="CreateAsync"/>. It needs no login, and stores nothing.</summary>
    /// <param name="signature">By the key, over <see cref="OperationTexts.DigestOfNewAdmin"/>.</param>
    public Outcome<byte[]> Prepare(string name, ReadOnlyMemory<byte> password, ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> signature)
    {
        Outcome<string> normalName = UserNames.Normalize(name);
        if (!normalName.IsOk)
        {
            return normalName.Cause;
        }

        Cause? refusal = UserNames.CheckPassword(password.Span, _users.MinPasswordLength).Cause ?? RefuseTakenName(normalName.Value);
        if (refusal is not null)
        {
            return refusal;
        }

        if (!SignerKey.Verify(key, OperationTexts.DigestOfNewAdmin(_options.Cluster, normalName.Value), signature.Span))
        {
            return SignerKey.IsSupportedKey(key) ? Refusals.ChallengeWrong : Refusals.TokenKeyWrong;
        }

        return NewAdmin.Seal(_keys, normalName.Value, password.Span, key.Span, _options.Clock.GetUtcNow());
    }

    /// <summary>Creates an admin, or renews the caller if that admin has no approval key yet. For admins.</summary>
    /// <param name="encrypted">From <see cref="Prepare"/>.</param>
    public async ValueTask<Outcome> CreateAsync(CallingInstance caller, string name, ReadOnlyMemory<byte> encrypted, CancellationToken cancel)
    {
        AuditSubject who = caller.Subject;
        Outcome<string> normalName = _gate.CheckRole(caller, Permission.CreateUsers).Cause
            ?? (await _committer.TryCatchUpAsync(cancel)).Cause
            ?? UserNames.Normalize(name);
        UserRecord? before = normalName.IsOk ? _users.Find(Role.Admin, normalName.Value) : null;

        // Derive the credentials' generation from the request. If the user already has it, this is a repeated request.
        ulong generation = BitConverter.ToUInt64(SHA256.HashData(encrypted.Span));
        if (before?.Generation == generation)
        {
            return Outcome.Ok;
        }

        Outcome done = normalName.IsOk ? await StoreAsync(caller, normalName.Value, encrypted, generation, cancel) : normalName.Cause;
        string? auditName = _users.NameForAudit(name, Role.Admin);
        UserEvent kind = before is null ? Events.CreateUser : Events.ChangePassword;
        _journal.LogManagement(caller, kind.Of(who, done.Rv, auditName, Role.Admin));
        if (done.IsOk)
        {
            string fingerprint = $"fingerprint {OperationTexts.FingerprintOfNewAdmin(encrypted.Span)}";
            _journal.LogManagement(caller, Events.RegisterApprovalKey.Of(who, done.Rv, auditName, Role.Admin, fingerprint));
        }

        return done;
    }

    // Accepts the name of an existing admin who has no registered key. Checks any other name as that of a new admin.
    private Cause? RefuseTakenName(string name) =>
        _users.Find(Role.Admin, name) is { TokenKey.IsEmpty: true } ? null : _accounts.RefuseNewUser(name, Role.Admin);

    private async ValueTask<Outcome> StoreAsync(CallingInstance caller, string name, ReadOnlyMemory<byte> encrypted, ulong generation, CancellationToken cancel)
    {
        UserRecord? existing = _users.Find(Role.Admin, name);
        bool isNewOrCaller = existing is null || existing.Name == caller.Subject.User;
        Cause? nameRefusal = isNewOrCaller ? RefuseTakenName(name) : Refusals.UserExists;
        if (nameRefusal is not null)
        {
            return nameRefusal;
        }

        Outcome<NewAdmin> opened = NewAdmin.Open(_keys, name, encrypted, _options.Clock.GetUtcNow());
        if (!opened.IsOk)
        {
            return opened.Cause;
        }

        using NewAdmin secrets = opened.Value;
        UserId id = existing?.Id ?? Accounts.GenerateUserId();
        byte[] hash = await _accounts.HashPasswordAsync(secrets.Password, cancel);
        var admin = new UserRecord(id, name, Role.Admin, hash, generation) { TokenKey = secrets.Key, Approves = true };
        if (Approvers.WithSharedKeys(_users.All.Append(admin)).Contains(admin))
        {
            return Refusals.ApprovalKeyInUse;
        }

        string verb = existing is null ? "create" : "renew";
        string operationText =
            $"{verb} the admin {name}, whose password and approval key have the fingerprint {OperationTexts.FingerprintOfNewAdmin(encrypted.Span)}";
        var stored = await _gate.RunAsync(caller, Permission.CreateUsers, Commit, operationText: operationText);
        return stored.WithoutValue();

        ValueTask<Outcome<UserRecord>> Commit(Mandate mandate) => _committer.TryAsync(mandate, Propose, cancel);

        Proposal<Outcome<UserRecord>> Propose(ISealedView view)
        {
            if (existing is null)
            {
                return _accounts.ProposeNew(view, admin);
            }

            return _users.FindCurrent(existing) is { TokenKey.IsEmpty: true, Locked: false }
                ? _accounts.WriteWithKey(view, admin)
                : Accounts.Refuse(Refusals.UserExists);
        }
    }
}
