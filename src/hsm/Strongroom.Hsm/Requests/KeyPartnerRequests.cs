using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.KeyPartners;
using Strongroom.Hsm.KmsKeys;
using Strongroom.Hsm.KmsState;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Time;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Requests;

/// <summary>Exchanges multi-Region KMS keys with other clusters. Admins decide with which ones; KMS servers send and receive the keys.</summary>
public sealed class KeyPartnerRequests
{
    private const int MaxPartners = 64;

    private readonly ClusterView _state;
    private readonly Committer _committer;
    private readonly Journal _journal;
    private readonly Logins _logins;
    private readonly Enrolments _enrolments;
    private readonly KeyTokenSecrets _secrets;
    private readonly KeyTokenRing _ring;
    private readonly KeyPost _post;
    private readonly bool _isDevelopment;

    internal KeyPartnerRequests(
        ClusterView state,
        Committer committer,
        Journal journal,
        Logins logins,
        KeyTokenSecrets tokenSecrets,
        KeyTokenRing tokenRing,
        QuorumGate gate,
        ModuleOptions options,
        ClusterMode mode
    )
    {
        _state = state;
        _committer = committer;
        _journal = journal;
        _logins = logins;
        _secrets = tokenSecrets;
        _ring = tokenRing;
        _isDevelopment = Files.DevelopmentCluster.HasId(options.Cluster);
        _enrolments = new Enrolments(gate, _journal);
        var clock = new Clock(options.Clock, options.BootClock);
        _post = new KeyPost(_state, _secrets, _ring, new KeyTokenMaker(_secrets, clock, mode), clock);
    }

    /// <summary>Returns the enrolled clusters by name, and the public key that identifies this cluster to them. For admins.</summary>
    public Outcome<(ReadOnlyMemory<byte> Own, IReadOnlyList<KeyPartner> Partners)> List(CallingInstance caller)
    {
        Outcome permitted = CheckListPermission(caller);
        return permitted.IsOk
            ? (_post.PublicKey, _state.Kms.Partners.Values.OrderBy(partner => partner.Name, StringComparer.Ordinal).ToArray())
            : permitted.Cause;
    }

    /// <summary>Returns an address to which other clusters can send keys for some days. For admins.</summary>
    public Outcome<(ReadOnlyMemory<byte> Address, DateTimeOffset Until)> MakeAddress(CallingInstance caller)
    {
        Outcome permitted = CheckListPermission(caller);
        if (!permitted.IsOk)
        {
            return permitted.Cause;
        }

        if (_isDevelopment)
        {
            return Refusals.KeyPartnerInDevelopment;
        }

        return _secrets.Epochs.Has(_state.Kms.SealingEpoch) ? _post.MakeAddress() : Refusals.KmsKeysComing;
    }

    /// <summary>Allows the exchange of keys with a cluster. For admins.</summary>
    /// <param name="address">Any address from that cluster.</param>
    public ValueTask<Outcome> EnrolAsync(CallingInstance caller, string name, ReadOnlyMemory<byte> address, CancellationToken cancel)
    {
        var partner = new KeyPartner(name, KeyAddress.Read(address)?.Cluster ?? default);

        // The log contains the key, because the same name can be used again for another cluster.
        return _enrolments.ChangeAsync(
            caller,
            Events.EnrolKeyPartner,
            name,
            Refusals.KeyPartnerName,
            $"{name}, which signs with {Convert.ToHexStringLower(partner.Key.Span)}",
            async mandate => FindRefusal(partner) ?? await _committer.TryAsync(mandate, view => ProposeEnrolment(view, partner), cancel),
            partner.Key.IsEmpty ? null : new InstanceKey(partner.Key.Span)
        );
    }

    /// <summary>Ends the exchange of keys with a cluster. For admins.</summary>
    public ValueTask<Outcome> WithdrawAsync(CallingInstance caller, string name, CancellationToken cancel) =>
        _enrolments.ChangeAsync(caller, Events.WithdrawKeyPartner, name, Refusals.KeyPartnerName, name, mandate =>
            _committer.TryAsync(mandate, view => ProposeRemoval(view, KmsRecords.PathOfPartner(name)), cancel)
        );

    /// <summary>Returns a multi-Region key, encrypted for a partner's address. For KMS servers.</summary>
    /// <param name="tokens">All versions of its key material, oldest first.</param>
    /// <param name="details">Data for the partner's KMS; not secret.</param>
    public Outcome<ReadOnlyMemory<byte>> Send(
        CallingInstance caller,
        KmsCall call,
        IReadOnlyList<ReadOnlyMemory<byte>> tokens,
        ReadOnlyMemory<byte> details,
        ReadOnlyMemory<byte> address
    )
    {
        Outcome permitted = _ring.AdmitKmsServer(caller);
        Outcome<(ReadOnlyMemory<byte> Parcel, KeyPartner To)> sent = permitted.IsOk ? _post.Send(caller, call.Key, tokens, details, address) : permitted.Cause;
        _journal.LogManagement(caller, Events.SendKeyTokens, sent.IsOk ? $"{call} to {sent.Value.To.Name}" : call.ToString(), sent.Rv);
        return sent.IsOk ? sent.Value.Parcel : sent.Cause;
    }

    /// <summary>Receives a key from a partner. For KMS servers.</summary>
    public Outcome<ReceivedKey> Receive(CallingInstance caller, Guid request, ReadOnlyMemory<byte> parcel)
    {
        Outcome permitted = _ring.AdmitKmsServer(caller);
        Cause? refusal = permitted.Cause ?? (_isDevelopment ? Refusals.KeyPartnerInDevelopment : null);
        Outcome<(ReceivedKey Key, KeyPartner From)> received = refusal is null ? _post.Receive(parcel) : refusal;
        string detail = received.IsOk ? $"{new KmsCall(request, received.Value.Key.Id)} from {received.Value.From.Name}" : $"request {request:D}";
        _journal.LogManagement(caller, Events.ReceiveKeyTokens, detail, received.Rv);
        return received.IsOk ? received.Value.Key : received.Cause;
    }

    // Checks that the caller may list partners, and that the cluster has a KMS.
    private Outcome CheckListPermission(CallingInstance caller)
    {
        Outcome permitted = Permissions.Check(_logins.Current(caller), Permission.ListKmsServers);
        return permitted.IsOk && !_secrets.TryLoad() ? Refusals.KmsNone : permitted;
    }

    private Cause? FindRefusal(KeyPartner partner)
    {
        if (partner.Key.IsEmpty) // the address could not be read
        {
            return Refusals.KeyAddressWrong;
        }

        if (!_secrets.TryLoad())
        {
            return Refusals.KmsNone;
        }

        return partner.Key.Span.SequenceEqual(_post.PublicKey) ? Refusals.KeyPartnerSelf : null;
    }

    private static Proposal<Outcome> ProposeRemoval(ISealedView view, string path) =>
        view.Version(path) is null ? Proposal.Refuse<Outcome>(Refusals.KeyPartnerMissing) : Proposal.Write(Outcome.Ok, Change.Delete(path));

    // Stores a new partner. Enrolling the same name and key again succeeds without a change.
    private Proposal<Outcome> ProposeEnrolment(ISealedView view, KeyPartner partner)
    {
        string path = KmsRecords.PathOfPartner(partner.Name);
        view.Version(path); // makes the change depend on the record
        if (_post.FindPartner(partner.Key) is { } enrolled)
        {
            return Proposal.Refuse(enrolled.Name == partner.Name ? Outcome.Ok : Refusals.KeyPartnerThere);
        }

        if (_state.Kms.Partners.ContainsKey(partner.Name))
        {
            return Proposal.Refuse<Outcome>(Refusals.KeyPartnerThere);
        }

        if (_state.Kms.Partners.Count >= MaxPartners)
        {
            return Proposal.Refuse<Outcome>(Refusals.TooManyKeyPartners);
        }

        return Proposal.Write(Outcome.Ok, Change.Put(path, KmsRecords.Write(partner)));
    }
}
