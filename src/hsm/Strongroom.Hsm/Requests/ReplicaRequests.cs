using System.Text;
using Strongroom.Audit;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authorization;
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

    internal ReplicaRequests(ClusterView state, LastingKeys keys, SealedKeys sealedKeys, Committer committer, QuorumGate gate, Journal journal) =>
        (_state, _keys, _sealedKeys, _committer, _gate, _journal) = (state, keys, sealedKeys, committer, gate, journal);

    /// <summary>Exports a user with the password. For admins.</summary>
    public Outcome<Replica> SendUser(CallingInstance caller, Role role, string name) =>
        Send(caller, ObjectHandle.None, () =>
            _state.Users.Find(role, name) is not { } user
                ? Refusals.UserUnknown
                : new Replica(user.Path, Seal(user.Path, (user with { Failures = 0, Attempts = [], NotBefore = null }).Write()))
        );

    /// <summary>Exports a token object. For admins, who can't use the key.</summary>
    public Outcome<Replica> SendKey(CallingInstance caller, ObjectHandle handle) => Send(caller, handle, () =>
        {
            if (handle.IsSession || !_state.Objects.TryGet(handle, out HsmObject? item))
            {
                return Refusals.ObjectUnknown;
            }

            string path = ObjectRecord.PathOf(handle);
            if (item.Sealed is not null)
            {
                using KeyMaterial key = _sealedKeys.Open(item);
                using SecretBuffer components = key.Encode();
                item = item with { Sealed = Seal(KeyIn(path), components.Span) };
            }

            return new Replica(path, Seal(path, ObjectRecord.Write(item)));
        });

    /// <summary>Imports what the other cluster has exported. For admins.</summary>
    /// <returns>The handle of the key; None for a user.</returns>
    public async ValueTask<Outcome<ObjectHandle>> ReceiveAsync(CallingInstance caller, Replica sent, CancellationToken cancel)
    {
        AuditSubject who = caller.Subject;
        Outcome<ObjectHandle> done = await _gate.RunAsync(caller, Permission.Replicate, mandate => TakeAsync(mandate, sent, cancel));
        _journal.Management(
            caller,
            new AuditEvent
            {
                Operation = AuditOperation.ReceiveReplica,
                Subject = who,
                Key = done.IsOk ? done.Value : ObjectHandle.None,
                Detail = done.IsOk ? sent.Path : null,
                Result = done.Rv,
            }
        );
        return done;
    }

    private Outcome<Replica> Send(CallingInstance caller, ObjectHandle handle, Func<Outcome<Replica>> read)
    {
        AuditSubject who = caller.Subject;
        Outcome<Mandate> permitted = _gate.Admit(caller, Permission.Replicate);
        Outcome<Replica> done = permitted.IsOk ? read() : permitted.Cause;
        if (permitted.IsOk)
        {
            permitted.Value.End(done.Cause);
        }

        _journal.Management(
            caller,
            new AuditEvent
            {
                Operation = AuditOperation.SendReplica,
                Subject = who,
                Key = handle,
                Detail = done.IsOk ? done.Value.Path : null,
                Result = done.Rv,
            }
        );
        return done;
    }

    private async ValueTask<Outcome<ObjectHandle>> TakeAsync(Mandate mandate, Replica sent, CancellationToken cancel)
    {
        using SecretBuffer? content = Open(sent.Path, sent.Content.Span);
        if (content is null)
        {
            return Refusals.NoReplica;
        }

        if (sent.Path.StartsWith(UserRecord.Prefix, StringComparison.Ordinal))
        {
            // The user gets new credentials here. So logins from before the user was deleted in this cluster stay ended.
            UserRecord user = UserRecord.Read(sent.Path, content.Span.ToArray()) with { Generation = Authentication.Accounts.Draw() };
            return await PutAsync(
                mandate,
                sent.Path,
                ObjectHandle.None,
                user.Write(),
                () =>
                    _state.Users.Find(user.Id) is not null ? Refusals.UserExists
                    : _state.Users.Count >= Authentication.Accounts.MaxUsers ? Refusals.TooManyUsers
                    : null,
                Refusals.UserExists,
                cancel
            );
        }

        HsmObject item = ObjectRecord.Read(sent.Path, 0, content.Span.ToArray());
        if (item.Sealed is { } sealedKey)
        {
            using SecretBuffer components = Open(KeyIn(sent.Path), sealedKey) ?? throw new FormatException($"{sent.Path} contains the key of another object.");
            using KeyMaterial key = KeyEncoding.Open(components.Span);
            item = item with { Sealed = _sealedKeys.Seal(item.Handle, key) };
        }

        return await PutAsync(
            mandate,
            sent.Path,
            item.Handle,
            ObjectRecord.Write(item),
            () => item.SharedWith.Append(item.Owner).Any(user => _state.Users.Find(user) is null) ? Refusals.ReplicaUserMissing : null,
            Refusals.ReplicaThere,
            cancel
        );
    }

    private ValueTask<Outcome<ObjectHandle>> PutAsync(
        Mandate mandate,
        string path,
        ObjectHandle handle,
        byte[] record,
        Func<Cause?> judge,
        Cause there,
        CancellationToken cancel
    ) =>
        _committer.TryAsync(
            mandate,
            view =>
                view.Version(path) is not null ? Proposal.Refuse<Outcome<ObjectHandle>>(there)
                : judge() is { } refusal ? Proposal.Refuse<Outcome<ObjectHandle>>(refusal)
                : Proposal.Write<Outcome<ObjectHandle>>(handle, Change.Put(path, record)),
            cancel
        );

    private static string KeyIn(string path) => $"key of {path}";

    private byte[] Seal(string path, ReadOnlySpan<byte> content)
    {
        byte[] all = new byte[Aead.NonceSize + content.Length + Aead.TagSize];
        RandomSource.Fill(all.AsSpan(0, Aead.NonceSize));
        using SecretBuffer key = _keys.Open(LastingKeys.Replica);
        Aead.Seal(key.Span, all.AsSpan(0, Aead.NonceSize), Encoding.ASCII.GetBytes(path), content, all.AsSpan(Aead.NonceSize));
        return all;
    }

    // Returns null if the data was not encrypted by a clone, or was changed.
    private SecretBuffer? Open(string path, ReadOnlySpan<byte> all)
    {
        if (all.Length <= Aead.NonceSize + Aead.TagSize)
        {
            return null;
        }

        using SecretBuffer content = SecretBuffer.Allocate(all.Length - Aead.NonceSize - Aead.TagSize);
        using SecretBuffer key = _keys.Open(LastingKeys.Replica);
        if (Aead.TryOpen(key.Span, all[..Aead.NonceSize], Encoding.UTF8.GetBytes(path), all[Aead.NonceSize..], content.Span))
        {
            return content.Move();
        }

        return null;
    }
}
