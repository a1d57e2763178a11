using Strongroom.Audit;
using Strongroom.Files;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.KmsKeys;
using Strongroom.Hsm.KmsState;
using Strongroom.Hsm.Sessions;
using Strongroom.Store.Commits;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.Requests;

/// <summary>Enrols and withdraws the KMS servers that may use key tokens. For admins.</summary>
public sealed class KmsServerRequests
{
    private const int MaxServers = 64;

    private readonly ClusterView _state;
    private readonly Committer _committer;
    private readonly Logins _logins;
    private readonly Journal _journal;
    private readonly AdminCredentials _adminCredentials;
    private readonly KeyTokenRequests _tokens;
    private readonly Enrolments _enrolments;
    private readonly KeyTokenSecrets _secrets;
    private readonly TokenEpochs _epochs;

    internal KmsServerRequests(
        ClusterView state,
        Committer committer,
        Logins logins,
        Journal journal,
        AdminCredentials adminCredentials,
        QuorumGate gate,
        KeyTokenSecrets tokenSecrets,
        TokenEpochs tokenEpochs,
        KeyTokenRequests tokens
    )
    {
        _state = state;
        _committer = committer;
        _logins = logins;
        _journal = journal;
        _adminCredentials = adminCredentials;
        _tokens = tokens;
        _enrolments = new Enrolments(gate, journal);
        _secrets = tokenSecrets;
        _epochs = tokenEpochs;
    }

    /// <summary>Returns the enrolled servers by name. For admins.</summary>
    public Outcome<IReadOnlyList<EnrolledKmsServer>> List(CallingInstance caller)
    {
        Outcome permitted = Permissions.Check(_logins.Current(caller), Permission.ListKmsServers);
        return permitted.IsOk ? _state.Kms.Servers.Values.OrderBy(server => server.Name, StringComparer.Ordinal).ToArray() : permitted.Cause;
    }

    /// <summary>Returns the epochs of key tokens, oldest first. For admins.</summary>
    public Outcome<IReadOnlyList<TokenEpochInfo>> ListEpochs(CallingInstance caller)
    {
        Outcome permitted = Permissions.Check(_logins.Current(caller), Permission.ListKmsServers);
        return permitted.IsOk ? _state.Kms.Epochs.Values.OrderBy(epoch => epoch.Number).Select(Describe).ToArray() : permitted.Cause;

        TokenEpochInfo Describe(TokenEpoch epoch) => new(epoch.Number, epoch.Begun, _epochs.DestructionTimeOf(epoch), _epochs.ListBlockers(epoch));
    }

    /// <inheritdoc cref="TokenEpochs.IsHolder"/>
    public bool IsHolder => _epochs.IsHolder;

    /// <summary>Lets a KMS server use key tokens from its next request on.</summary>
    public async ValueTask<Outcome> EnrolAsync(CallingInstance caller, EnrolledKmsServer server, CancellationToken cancel)
    {
        Outcome done = await _enrolments.ChangeAsync(
            caller,
            Events.EnrolKmsServer,
            server.Name,
            Refusals.KmsServerName,
            OperationTexts.Target(server.Name, server.Key.ToArray()),
            mandate => _committer.TryAsync(mandate, view => ProposeEnrolment(view, server), cancel),
            server.Key
        );
        if (done.IsOk)
        {
            // Starts the first epoch now, so that the first server can use it at once.
            await _epochs.RunDueStepsAsync(cancel);
        }

        return done;
    }

    /// <summary>
    /// Withdraws a KMS server, so that every HSM refuses its next request. The same commit orders a new metadata key.
    /// That step is skipped if no server remains to re-encrypt the records.
    /// </summary>
    public ValueTask<Outcome> WithdrawAsync(CallingInstance caller, string name, CancellationToken cancel)
    {
        return _enrolments.ChangeAsync(caller, Events.WithdrawKmsServer, name, Refusals.KmsServerName, name, mandate =>
            _committer.TryAsync(mandate, Propose, cancel)
        );

        Proposal<Outcome> Propose(ISealedView view) => ProposeRemoval(view, name, replacesKey: _state.Kms.Servers.Count > 1);
    }

    /// <summary>Enrols or withdraws a server. If nothing would change, no approval is needed.</summary>
    /// <param name="key">The key to enrol. Null withdraws the server, which also orders a new metadata key.</param>
    /// <returns>The first epoch whose metadata key is unknown to all withdrawn servers.</returns>
    public async ValueTask<Outcome<ulong>> ChangeAsync(string name, InstanceKey? key, IReadOnlyList<AdminCredential> credentials, CancellationToken cancel)
    {
        Outcome done = Enrolments.IsValidName(name) ? await _committer.TryCatchUpAsync(cancel) : Refusals.KmsServerName;
        bool needsChange = done.IsOk && _state.Kms.Servers.GetValueOrDefault(name)?.Key != key;
        if (needsChange)
        {
            string operation = key is { } given ? OperationTexts.EnrolKmsServer(name, given.ToArray()) : OperationTexts.WithdrawKmsServer(name);
            Outcome<Mandate> permitted = await _adminCredentials.ProveAsync(credentials, operation, cancel);
            done = permitted.IsOk ? await _committer.TryAsync(permitted.Value, Propose, cancel) : permitted.Cause;
            AuditOperation logged = key is null ? AuditOperation.WithdrawKmsServer : AuditOperation.EnrolKmsServer;
            string admins = _adminCredentials.NamesForAudit(credentials, done.IsOk);
            await _journal.RecordAsync(logged, $"{name}, by {admins}", done.Rv);
            if (done.IsOk)
            {
                await _epochs.RunDueStepsAsync(cancel);
            }
        }

        return done.IsOk ? _state.Kms.Rotation.Wanted : done.Cause;

        Proposal<Outcome> Propose(ISealedView view) =>
            key is null ? ProposeRemoval(view, name, replacesKey: true) : ProposeEnrolment(view, new EnrolledKmsServer(name, key.Value));
    }

    /// <summary>
    /// Approves a repair of the KMS, which the KMS's API does not allow. It needs the quorum for cluster changes.
    /// The whole statement is logged.
    /// </summary>
    /// <param name="statement">What is approved, in one line.</param>
    /// <returns>The proof of the approval for the KMS.</returns>
    public async ValueTask<Outcome<ReadOnlyMemory<byte>>> ApproveRepairAsync(
        string statement,
        IReadOnlyList<AdminCredential> credentials,
        CancellationToken cancel
    )
    {
        using ClusterKeys? keys = _tokens.DeriveRecordKeys(_state.Kms.MetadataEpoch);
        if (keys is null)
        {
            return Refusals.KmsNone;
        }

        Outcome<Mandate> permitted = await _adminCredentials.ProveAsync(credentials, statement, cancel);

        // Nothing is written, but the permission must be valid in the newest state.
        Outcome done = permitted.IsOk ? await _committer.TryAsync(permitted.Value, _ => Proposal.Refuse(Outcome.Ok), cancel) : permitted.Cause;
        string admins = _adminCredentials.NamesForAudit(credentials, permitted.IsOk);
        await _journal.RecordTextAsync(AuditOperation.ApproveRepair, $"{statement}, by {admins}", done.Rv);

        return done.IsOk ? (ReadOnlyMemory<byte>)RepairApproval.Compute(keys, statement) : done.Cause;
    }

    // Deletes a server's records. With replacesKey, it also orders a new epoch, and so a new metadata key.
    private Proposal<Outcome> ProposeRemoval(ISealedView view, string name, bool replacesKey)
    {
        // Make the commit depend on the rotation record and on the next epoch's record.
        view.Version(KmsRecords.PathOfRotation);
        view.Version(KmsRecords.PathOfEpoch(_state.Kms.NewestEpoch + 1));
        MetadataRotation rotation = _state.Kms.Rotation with { Wanted = _state.Kms.NewestEpoch + 1 };
        if (view.Version(KmsRecords.PathOfServer(name)) is null)
        {
            return Proposal.Refuse<Outcome>(Refusals.KmsServerUnknown);
        }

        string renewalPath = KmsRecords.PathOfRenewal(name);
        Change[] renewal = view.Version(renewalPath) is null ? [] : [Change.Delete(renewalPath)];
        Change[] newKey = replacesKey ? [Change.Put(KmsRecords.PathOfRotation, KmsRecords.Write(rotation))] : [];
        return Proposal.Write(Outcome.Ok, [Change.Delete(KmsRecords.PathOfServer(name)), .. renewal, .. newKey]);
    }

    private Proposal<Outcome> ProposeEnrolment(ISealedView view, EnrolledKmsServer server)
    {
        view.Version(KmsRecords.PathOfSecret(0)); // so that only one enrolment creates the first secret
        if (_state.Kms.FindServerByKey(server.Key)?.Name == server.Name)
        {
            return Proposal.Refuse(Outcome.Ok); // already enrolled, so nothing is written
        }

        if (_state.Kms.Servers.ContainsKey(server.Name) || _state.Kms.FindServerByKey(server.Key) is not null)
        {
            return Proposal.Refuse<Outcome>(Refusals.KmsServerThere);
        }

        if (_state.Kms.Servers.Count >= MaxServers)
        {
            return Proposal.Refuse<Outcome>(Refusals.TooManyKmsServers);
        }

        return Proposal.Write(Outcome.Ok, [Change.Put(KmsRecords.PathOfServer(server.Name), KmsRecords.Write(server)), .. _secrets.Generate()]);
    }
}
