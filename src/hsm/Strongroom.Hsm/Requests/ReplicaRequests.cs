using System.Text;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.KeyLifecycle;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Membership;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Users;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Requests;

/// <summary>
/// Copies users and keys from a cluster to its clone, or back. A clone was created from a backup, so both clusters have a subkey of the
/// first epoch. They encrypt the copies with it, and nobody else can decrypt them.
/// Format of the encrypted data: nonce (12 bytes), AES-256-GCM ciphertext, tag. The path of the record is authenticated with it. The secret
/// components of a key are encrypted a second time inside the record, so that they are only decrypted into locked memory.
/// </summary>
public sealed class ReplicaRequests
{
    private readonly ClusterView _state;
    private readonly LastingKeys _keys;
    private readonly SealedKeys _sealedKeys;
    private readonly Committer _committer;
    private readonly QuorumGate _gate;
    private readonly Journal _journal;
    private readonly RecordNames _names;
    private readonly KeyEvents _events;
    private readonly Accounts _accounts;
    private readonly KeyHistory _history;

    internal ReplicaRequests(
        ClusterView state,
        LastingKeys keys,
        SealedKeys sealedKeys,
        Committer committer,
        QuorumGate gate,
        Journal journal,
        KeyEvents events,
        Accounts accounts
    )
    {
        _events = events;
        _accounts = accounts;
        _state = state;
        _keys = keys;
        _sealedKeys = sealedKeys;
        _committer = committer;
        _gate = gate;
        _journal = journal;
        _names = new RecordNames(state.Users, keys);
        _history = new KeyHistory(state.Objects, () => state.Settings);
    }

    /// <summary>Exports a user with the password. For admins.</summary>
    public ValueTask<Outcome<Replica>> SendUserAsync(CallingInstance caller, Role role, string name, CancellationToken cancel) =>
        SendAsync(caller, ObjectHandle.None, () => ExportUser(role, name), cancel);

    /// <summary>Exports a token object. For admins, who can't use the key.</summary>
    public ValueTask<Outcome<Replica>> SendKeyAsync(CallingInstance caller, ObjectHandle handle, CancellationToken cancel) =>
        SendAsync(caller, handle, () => ExportKey(handle), cancel);

    /// <summary>Imports what the other cluster has exported. For admins.</summary>
    /// <returns>The handle of the key; None for a user.</returns>
    public async ValueTask<Outcome<ObjectHandle>> ReceiveAsync(CallingInstance caller, Replica sent, CancellationToken cancel)
    {
        AuditSubject who = caller.Subject;
        Outcome<Import> import = _gate.CheckRole(caller, Permission.Replicate).Cause ?? DecryptImport(sent);
        Outcome<ObjectHandle> done = import.IsOk ? await ApproveAndStoreAsync(caller, sent.Path, import.Value, cancel) : import.Cause;
        UserRecord? user = done.IsOk ? import.Value.User : null;
        ObjectHandle key = done.IsOk ? done.Value : ObjectHandle.None;
        string? path = done.IsOk ? sent.Path : null;
        _events.LogCreation(caller, Events.ReceiveReplica.Of(who, done.Rv, key, user?.Name, user?.Role ?? Role.None, path), key);
        return done;
    }

    private async ValueTask<Outcome<Replica>> SendAsync(CallingInstance caller, ObjectHandle handle, Func<Outcome<Export>> export, CancellationToken cancel)
    {
        AuditSubject who = caller.Subject;
        Outcome<Export> exported = _gate.CheckRole(caller, Permission.Replicate).Cause ?? export();
        Outcome<Replica> done = exported.IsOk ? await ApproveAndSealAsync(caller, exported.Value, cancel) : exported.Cause;
        _journal.LogManagement(caller, Events.SendReplica.Of(who, done.Rv, handle, done.IsOk ? done.Value.Path : null));
        return done;
    }

    // Encrypts an export if admins have approved it. The approval stays valid (isFinal: false), because the export is
    // repeated once the destination's admins have approved the import.
    private async ValueTask<Outcome<Replica>> ApproveAndSealAsync(CallingInstance caller, Export export, CancellationToken cancel)
    {
        Outcome<Mandate> permitted = await _gate.AdmitOrRequestAsync(caller, Permission.Replicate, $"send {export.Name} to a clone", isFinal: false, cancel);
        if (!permitted.IsOk)
        {
            return permitted.Cause;
        }

        permitted.Value.End(cause: null);
        return new Replica(export.Path, Seal(export.Path, export.Record));
    }

    // Returns a user's record without its failed logins and login delay.
    private Outcome<Export> ExportUser(Role role, string name) =>
        _state.Users.Find(role, name) is { } user
            ? new Export(_names.Describe(user), user.Path, (user with { Failures = 0, Attempts = [], NotBefore = null }).Write())
            : Refusals.UserUnknown;

    private Outcome<Export> ExportKey(ObjectHandle handle)
    {
        if (handle.IsSession || !_state.Objects.TryGet(handle, out HsmObject? item))
        {
            return Refusals.ObjectUnknown;
        }

        string path = ObjectRecord.PathOf(handle);
        if (item.Sealed is null)
        {
            return new Export(_names.Describe(item, []), path, ObjectRecord.Write(item));
        }

        using KeyMaterial key = _sealedKeys.Open(item);
        using SecretBuffer components = key.Encode();
        return new Export(
            _names.Describe(item, components.Span),
            path,
            ObjectRecord.Write(item with { Sealed = Seal(ComponentsLabel(path), components.Span) })
        );
    }

    // Decrypts a replica of a user or an object, and re-encrypts a key's secret components for this cluster.
    private Outcome<Import> DecryptImport(Replica sent)
    {
        using SecretBuffer? content = Open(sent.Path, sent.Content.Span);
        if (content is null)
        {
            return Refusals.NoReplica;
        }

        if (sent.Path.StartsWith(UserRecord.Prefix, StringComparison.Ordinal))
        {
            // A new Generation keeps old logins invalid, in case this cluster once had the user and deleted it.
            UserRecord user = UserRecord.Read(sent.Path, content.Span.ToArray());
            return new Import(_names.Describe(user), ObjectHandle.None, [], () => RefuseImport(user))
            {
                User = user with { Generation = RandomNumber.Generate() },
            };
        }

        HsmObject item = ObjectRecord.Read(sent.Path, content.Span.ToArray());
        if (item.Sealed is null)
        {
            return new Import(_names.Describe(item, []), item.Handle, ObjectRecord.Write(item), () => RefuseImport(item));
        }

        using SecretBuffer components = Open(ComponentsLabel(sent.Path), item.Sealed)
            ?? throw new FormatException($"{sent.Path} contains the key of another object.");
        using KeyMaterial key = KeyEncoding.Open(components.Span);
        byte[] record = ObjectRecord.Write(item with { Sealed = _sealedKeys.Seal(item.Handle, key) });
        return new Import(_names.Describe(item, components.Span), item.Handle, record, () => RefuseImport(item));
    }

    private Cause? RefuseImport(UserRecord user) =>
        _state.Users.Find(user.Id) is not null ? Refusals.UserExists : _accounts.RefuseNewUser(user.Name, user.Role);

    // Refuses an object if it already exists, if one of its users is missing, or if it can't be trusted in this cluster.
    private Cause? RefuseImport(HsmObject item)
    {
        if (_state.Objects.TryGet(item.Handle, out _))
        {
            return Refusals.ReplicaThere;
        }

        bool lacksUser = item.SharedWith.Append(item.Owner).Any(user => _state.Users.Find(user) is null);
        return lacksUser ? Refusals.ReplicaUserMissing : _history.RefuseTrustMark(item);
    }

    private async ValueTask<Outcome<ObjectHandle>> ApproveAndStoreAsync(CallingInstance caller, string path, Import import, CancellationToken cancel)
    {
        // Check first, so that admins are not asked to approve a copy that will fail.
        // Catch up before the check, because another HSM may just have imported the key's owner.
        Cause? obstacle = (await _committer.TryCatchUpAsync(cancel)).Cause ?? import.Refuse();
        if (obstacle is not null)
        {
            return obstacle;
        }

        Outcome<Mandate> permitted = await _gate.AdmitOrRequestAsync(caller, Permission.Replicate, $"add {import.Name} from a clone", isFinal: true, cancel);
        if (!permitted.IsOk)
        {
            return permitted.Cause;
        }

        Outcome<ObjectHandle> done = await _committer.TryAsync(permitted.Value, view => ProposeImport(view, path, import), cancel);
        permitted.Value.End(done.Cause);
        return done;
    }

    private Proposal<Outcome<ObjectHandle>> ProposeImport(ISealedView view, string path, Import import)
    {
        view.Version(path); // Makes the commit depend on this record.
        view.DependOnAll(ObjectRecord.Prefix); // For a trusted public key, Refuse looks for its private key.
        if (import.Refuse() is { } refusal)
        {
            return Proposal.Refuse<Outcome<ObjectHandle>>(refusal);
        }

        if (import.User is null)
        {
            return Proposal.Write<Outcome<ObjectHandle>>(import.Handle, Change.Put(path, import.Record));
        }

        Proposal<Outcome<UserRecord>> user = _accounts.ProposeNew(view, import.User);
        return user.Value.IsOk
            ? Proposal.Write<Outcome<ObjectHandle>>(ObjectHandle.None, [.. user.Changes])
            : Proposal.Refuse<Outcome<ObjectHandle>>(user.Value.Cause);
    }

    private static string ComponentsLabel(string path) => $"key of {path}";

    private byte[] Seal(string path, ReadOnlySpan<byte> content)
    {
        byte[] encrypted = new byte[Aead.NonceSize + content.Length + Aead.TagSize];
        RandomSource.Fill(encrypted.AsSpan(0, Aead.NonceSize));
        using SecretBuffer key = _keys.Open(LastingKeys.Replica);
        Aead.Seal(key.Span, encrypted.AsSpan(0, Aead.NonceSize), Encoding.ASCII.GetBytes(path), content, encrypted.AsSpan(Aead.NonceSize));
        return encrypted;
    }

    // Returns null if the data was not encrypted by a clone, or was changed.
    private SecretBuffer? Open(string path, ReadOnlySpan<byte> encrypted)
    {
        if (encrypted.Length <= Aead.NonceSize + Aead.TagSize)
        {
            return null;
        }

        using SecretBuffer content = SecretBuffer.Allocate(encrypted.Length - Aead.NonceSize - Aead.TagSize);
        using SecretBuffer key = _keys.Open(LastingKeys.Replica);
        bool isAuthentic = Aead.TryOpen(key.Span, encrypted[..Aead.NonceSize], Encoding.UTF8.GetBytes(path), encrypted[Aead.NonceSize..], content.Span);
        return isAuthentic ? content.Move() : null;
    }

    private sealed record Export(string Name, string Path, byte[] Record);

    /// <param name="Refuse">Returns why the cluster can't take the record now, or null.</param>
    private sealed record Import(string Name, ObjectHandle Handle, byte[] Record, Func<Cause?> Refuse)
    {
        /// <summary>Takes the place of the record, for a user.</summary>
        public UserRecord? User { get; init; }
    }
}
