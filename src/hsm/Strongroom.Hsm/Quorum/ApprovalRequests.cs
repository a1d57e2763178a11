using Strongroom.Files;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Membership;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Time;
using Strongroom.Hsm.Users;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Quorum;

/// <summary>
/// Requests that wait in the cluster until admins approve them. A request names its operations, is valid for a day, and
/// permits each operation once. The approvals are counted again in the transaction of each operation, and that
/// transaction marks the operation as used.
/// </summary>
public sealed class ApprovalRequests
{
    private const int MaxWaiting = 32;
    private const int ReservedForShortOperations = 8;
    private const int MaxStored = 512;
    private const int MaxOperations = 32;
    private const int MaxSigners = 16;

    private const long Day = 24 * 3600;

    // Another HSM's clock may be ahead. A clock that is further behind would prolong the request.
    private const long MaxSkew = 3600;

    // Each new request also writes this record. So two requests never share a commit, and the second one sees the first.
    internal const string NewestRequestPath = ModuleRecord.Prefix + "newest-request";

    private static readonly Cause BadOperations = new(Rv.ArgumentsBad, "a request needs 1 to 32 different acts, and the service User, Quorum or Cluster");
    private static readonly Cause TooMany = new(
        Rv.DeviceMemory,
        "the cluster has too many requests. Reject some with `strongroom approve --reject CODE`, or wait a day"
    );
    private static readonly Cause Unknown = new(Rv.ArgumentsBad, "there is no such request. It may have expired, or an admin may have rejected it");
    private static readonly Cause PartlyCarriedOut = new(Rv.ActionProhibited, "a part of the request is carried out already, so it can't be rejected");
    private static readonly Cause NoKeys = new(Rv.FunctionRejected, "too few admins have registered a key for approvals: docs/operate/approvals.md");

    private readonly string _cluster;
    private readonly ClusterView _state;
    private readonly Committer _committer;
    private readonly ApprovalEvents _events;
    private readonly Clock _clock;

    internal ApprovalRequests(string cluster, ClusterView state, Committer committer, Journal journal, Clock clock)
    {
        _cluster = cluster;
        _state = state;
        _committer = committer;
        _events = new(journal, state.Users);
        _clock = clock;
    }

    private long Now => _clock.Wall.ToUnixTimeSeconds();

    private IEnumerable<RequestRecord> StoredRequests =>
        _state
            .ModuleRecords.Values.Where(record => record.Path.StartsWith(RequestRecord.Prefix, StringComparison.Ordinal))
            .Select(RequestRecord.Read)
            .OfType<RequestRecord>();

    private IEnumerable<RequestRecord> ValidRequests =>
        StoredRequests.Where(request => request.Expires - Now is > 0 and <= Day + MaxSkew).OrderBy(request => request.Number);

    /// <summary>Returns the requests that lack approvals or an answer.</summary>
    public IEnumerable<RequestInfo> Waiting =>
        ValidRequests
            .Where(request => request.HasUnusedOperation)
            .Select(Describe)
            .Where(request => request.Missing > 0 || request is { Question: not "", Answer: "" })
            .Take(MaxWaiting);

    /// <summary>Returns the <see cref="Waiting"/> requests, and then approved ones that admins can still reject.</summary>
    public IEnumerable<RequestInfo> Open =>
        Waiting.UnionBy(ValidRequests.Select(Describe).Where(request => !request.IsUsed), request => request.Id).Take(MaxWaiting);

    /// <summary>Returns the request for exactly these operations, if at least one of them is unused. Else null.</summary>
    /// <param name="service">A request of another service may need fewer approvals, so it is never returned.</param>
    public RequestInfo? Find(string operations, QuorumService service = QuorumService.Cluster) =>
        ValidRequests.FirstOrDefault(request => request.Service == service && request.Text == operations && request.HasUnusedOperation) is { } found
            ? Describe(found)
            : null;

    /// <summary>Returns the request for these operations (one per line). Creates and logs it if it is new.</summary>
    /// <param name="requester">Null for the administrator of the HSM's host.</param>
    public async ValueTask<Outcome<RequestInfo>> OpenAsync(
        string operations,
        string question,
        QuorumService service,
        CancellationToken cancel,
        AuditSubject? requester = null
    )
    {
        string[] lines = operations.Split('\n');
        bool areLinesValid = lines.Length <= MaxOperations && !lines.Contains("") && lines.Distinct().Count() == lines.Length;
        if (service is not (QuorumService.User or QuorumService.Quorum or QuorumService.Cluster) || !areLinesValid)
        {
            return BadOperations;
        }

        if (Find(operations, service) is { } existing)
        {
            return existing;
        }

        string id = $"{RandomNumber.Generate():x16}{RandomNumber.Generate():x16}";
        ulong[] noUses = new ulong[lines.Length];
        var wanted = new RequestRecord(id, Number: 0, Expires: Now + Day, service, question, Answer: "", [.. lines], [.. noUses], Signers: []);
        Outcome<RequestInfo> opened = await _committer.TryAsync(view => ProposeNewRequest(view, wanted), cancel);
        if (opened.IsOk && opened.Value.Id == id) // The id differs if an equal request was opened meanwhile.
        {
            await _events.LogOpenedAsync(opened.Value, requester);
        }

        return opened;
    }

    /// <summary>Adds an admin's approval.</summary>
    /// <param name="answer">The new answer to the request's question, or empty to keep the old one. The answer's
    /// certificates are checked later, by the HSM that uses them.</param>
    /// <param name="sender">The client that sent the approval, for the audit log.</param>
    public async ValueTask<Outcome<RequestInfo>> ApproveAsync(
        string id,
        string admin,
        ReadOnlyMemory<byte> signature,
        string answer,
        CancellationToken cancel,
        AuditSubject? sender = null
    )
    {
        Outcome<RequestRecord> request = await FindByIdAsync(id, cancel);
        if (!request.IsOk)
        {
            return request.Cause;
        }

        Outcome<UserRecord> user = VerifyAdminSignature(admin, OperationTexts.Digest(_cluster, id, request.Value.Expires, request.Value.Text), signature);
        Outcome<RequestInfo> done = user.IsOk
            ? await _committer.TryAsync(view => AddApprovals(view, request.Value, [(user.Value.Id, user.Value.TokenKey.ToArray())], answer), cancel)
            : user.Cause;
        await _events.LogDecisionAsync(Events.ApproveRequest, request.Value, admin, sender, done.Rv);
        return done;
    }

    /// <summary>
    /// Ends an unused request by marking it as expired. One admin is enough, because the request can be opened again.
    /// The record is kept until the next request is opened, so that its number is not used twice.
    /// </summary>
    public async ValueTask<Outcome> RejectAsync(string id, string admin, ReadOnlyMemory<byte> signature, CancellationToken cancel, AuditSubject? sender = null)
    {
        Outcome<RequestRecord> request = await FindByIdAsync(id, cancel);
        if (!request.IsOk)
        {
            return request.Cause;
        }

        Outcome<UserRecord> user = VerifyAdminSignature(admin, OperationTexts.DigestOfRejection(_cluster, id), signature);
        Outcome done = user.IsOk ? await _committer.TryAsync(view => ProposeRejection(view, request.Value), cancel) : user.Cause;
        await _events.LogDecisionAsync(Events.RejectRequest, request.Value, admin, sender, done.Rv);
        return done;
    }

    /// <summary>
    /// Uses up the approval of an operation that the caller then performs outside the store. If the operation is not
    /// approved, this opens a request and returns a refusal that names the request.
    /// </summary>
    public async ValueTask<Outcome> TakeAsync(string operation, QuorumService service, CancellationToken cancel)
    {
        Outcome<Mandate> permitted = await PermitOrOpenAsync(operation, service, isFinal: true, cancel);
        if (!permitted.IsOk)
        {
            return permitted.Cause;
        }

        // The commit uses up the approval. Writing NewestRequestPath keeps two uses from sharing a commit.
        Outcome done = await _committer.TryAsync(
            permitted.Value,
            _ => Proposal.Write(Outcome.Ok, Change.Put(NewestRequestPath, BitConverter.GetBytes(RandomNumber.Generate()))),
            cancel
        );
        if (done.IsOk)
        {
            await _events.LogUseAsync(operation);
        }

        return done;
    }

    /// <summary>Like <see cref="Permit"/>, but opens a request if the operation is not approved. The refusal names that request.</summary>
    internal async ValueTask<Outcome<Mandate>> PermitOrOpenAsync(
        string operation,
        QuorumService service,
        bool isFinal,
        CancellationToken cancel,
        AuditSubject? requester = null
    )
    {
        if (await _committer.TryCatchUpAsync(cancel) is { IsOk: false } storeFailure)
        {
            return storeFailure.Cause;
        }

        if (Permit(operation, service, isFinal) is { } mandate)
        {
            return mandate;
        }

        Outcome<RequestInfo> opened = await OpenPartsAsync(operation, service, cancel, requester);
        return opened.IsOk ? AdminRefusals.RequestWaits(opened.Value.Number, opened.Value.Operations, opened.Value.Missing, operation) : opened.Cause;
    }

    /// <summary>Opens a request for each part of an operation.</summary>
    /// <returns>The first request that lacks approvals. If all are approved, the first request.</returns>
    internal async ValueTask<Outcome<RequestInfo>> OpenPartsAsync(
        string operation,
        QuorumService service,
        CancellationToken cancel,
        AuditSubject? requester = null
    )
    {
        string[] parts = OperationTexts.Split(operation);
        int unopened = parts.Count(part => Find(part, service) is null);
        // An operation with several parts must not take the places that are reserved for operations with one part.
        if (unopened > 1 && Waiting.Count() + unopened > MaxWaiting - ReservedForShortOperations)
        {
            return TooMany;
        }

        List<RequestInfo> requests = [];
        foreach (string part in parts)
        {
            Outcome<RequestInfo> opened = await OpenAsync(part, question: "", service, cancel, requester);
            if (!opened.IsOk)
            {
                return opened;
            }

            requests.Add(opened.Value);
        }

        return requests.Find(request => request.Missing > 0) ?? requests[0];
    }

    /// <summary>Returns the permission for an operation if enough admins have approved a request with it. Otherwise returns null.</summary>
    /// <param name="isFinal">Whether the approval is used up. False for a preparation or a repetition without effect.</param>
    internal Mandate? Permit(string operation, QuorumService service, bool isFinal = true)
    {
        string[] parts = OperationTexts.Split(operation);
        Mandate[] mandates = [.. parts.Select(part => PermitPart(part, service, isFinal)).OfType<Mandate>()];
        if (mandates.Length < parts.Length)
        {
            return null;
        }

        return new Mandate(
            view => mandates.Select(part => part.FindRefusal(view)).FirstOrDefault(cause => cause is not null),
            use: view => [.. mandates.SelectMany(part => part.UseUp(view))]
        );
    }

    // Returns the mandate for one part of an operation, or null if no request approves that part.
    // The mandate marks the part as used with a random number. If the commit is retried, that mark does not block it.
    private Mandate? PermitPart(string operation, QuorumService service, bool isFinal)
    {
        ulong mark = RandomNumber.Generate() | 1; // Never 0, which marks an operation as unused.
        return ValidRequests.FirstOrDefault(Allows) is { } found ? new Mandate(Refuse, use: UseUp) : null;

        bool Allows(RequestRecord request)
        {
            int index = request.Operations.IndexOf(operation);
            return index >= 0
                && (!isFinal || request.Uses[index] == 0 || request.Uses[index] == mark)
                && ValidApproversOf(request).Count() >= _state.Quorum.ApprovalsFor(service);
        }

        Cause? Refuse(ISealedView view) => ReadCurrent(view, found) is { } request && Allows(request) ? null : Refusals.QuorumNeeded;

        Change[] UseUp(ISealedView view)
        {
            if (!isFinal || ReadCurrent(view, found) is not { } request)
            {
                return [];
            }

            int index = request.Operations.IndexOf(operation);
            return request.Uses[index] == 0 ? [(request with { Uses = request.Uses.SetItem(index, mark) }).Put()] : [];
        }
    }

    /// <summary>Returns the changes that end an operation's unused requests, so that they can't permit it again.</summary>
    internal Change[] EndRequestsFor(ISealedView view, string operation) =>
        [
            .. ValidRequests
                .Where(request => request.HasUnusedOperation && OperationTexts.Split(operation).Contains(request.Text))
                .Where(request => view.Version(request.Path) is not null)
                .Select(request => request.End()),
        ];

    internal async ValueTask<Outcome<RequestRecord>> FindByIdAsync(string id, CancellationToken cancel)
    {
        // Another HSM may have opened the request a moment ago.
        if (await _committer.TryCatchUpAsync(cancel) is { IsOk: false } storeFailure)
        {
            return storeFailure.Cause;
        }

        return ValidRequests.FirstOrDefault(request => request.Id == id) is { } found ? found : Unknown;
    }

    /// <summary>Adds verified approvals to a request. An admin's new approval replaces that admin's earlier one.</summary>
    internal Proposal<Outcome<RequestInfo>> AddApprovals(ISealedView view, RequestRecord asked, (UserId User, byte[] Key)[] added, string answer)
    {
        if (ReadCurrent(view, asked) is not { } request)
        {
            return Proposal.Refuse<Outcome<RequestInfo>>(Unknown);
        }

        var otherSigners = request.Signers.Where(signer => added.All(approval => approval.User != signer.User));
        request = request with
        {
            Signers = [.. otherSigners.Concat(added).TakeLast(MaxSigners)],
            Answer = answer is "" || request.Question is "" ? request.Answer : answer,
        };
        return Proposal.Write<Outcome<RequestInfo>>(Describe(request), request.Put());
    }

    private Outcome<UserRecord> VerifyAdminSignature(string admin, byte[] digest, ReadOnlyMemory<byte> signature)
    {
        if (_state.Users.FindByRawName(Role.Admin, admin) is not { Approves: true } user)
        {
            return Refusals.ApproverWrong;
        }

        return SignerKey.Verify(user.TokenKey, digest, signature.Span) ? user : Refusals.ApprovalWrong;
    }

    // Ends an unused request, and the requests for the other parts of the same operation.
    private Proposal<Outcome> ProposeRejection(ISealedView view, RequestRecord asked)
    {
        if (ReadCurrent(view, asked) is not { } request)
        {
            return Proposal.Refuse<Outcome>(Unknown);
        }

        if (request.HasUsedOperation || HasReleasedHsm(view, request))
        {
            return Proposal.Refuse<Outcome>(PartlyCarriedOut);
        }

        IEnumerable<RequestRecord> otherParts = ValidRequests.Where(other =>
            other.Id != request.Id
            && other.HasUnusedOperation
            && OperationTexts.ArePartsOfOneOperation(request.Text, other.Text)
            && view.Version(other.Path) is not null
        );
        return Proposal.Write(Outcome.Ok, [.. otherParts.Prepend(request).Select(ended => ended.End())]);
    }

    // Whether this approved request withdraws an HSM that has already begun to leave. The request still looks unused at
    // that stage. But it must not be rejected, because the HSM may have destroyed its keys.
    private bool HasReleasedHsm(ISealedView view, RequestRecord request)
    {
        Member[] named = [.. _state.Membership.Members.Values.Where(member => request.Operations.Contains(OperationTexts.WithdrawHsm(member.Hsm, _cluster)))];
        foreach (Member member in named)
        {
            view.Version(WithdrawnRecord.PathOf(member.IdentityKey)); // makes the change depend on this record
        }

        return named.Any(_state.Membership.IsLeaving) && ValidApproversOf(request).Count() >= _state.Quorum.Cluster;
    }

    // Numbers and stores a new request, and deletes expired ones. If an equal request exists, returns it unchanged.
    private Proposal<Outcome<RequestInfo>> ProposeNewRequest(ISealedView view, RequestRecord wanted)
    {
        RequestRecord request = wanted with { Number = StoredRequests.Select(other => other.Number).DefaultIfEmpty().Max() + 1 };
        Change newest = Change.Put(NewestRequestPath, Convert.FromHexString(request.Id));
        // A request lasts one day. One that expires more than two days from now was opened with a wrong clock.
        Change[] expired =
        [
            .. StoredRequests.Where(other => other.Expires - Now is < -MaxSkew or > 2 * Day).Take(MaxWaiting).Select(other => Change.Delete(other.Path)),
        ];
        // Approving needs registered keys. The exception is a job or a right in the KMS that needs one approval: an admin's password is enough.
        bool isJob = wanted.Text.StartsWith(OperationTexts.JobBeginning, StringComparison.Ordinal);
        bool isRight = wanted.Text.StartsWith("in the KMS, ", StringComparison.Ordinal);
        bool needsKeys = _state.Quorum.ApprovalsFor(wanted.Service) > 1 || !(isJob || isRight);
        if (Find(wanted.Text, wanted.Service) is { } existing)
        {
            return Proposal.Refuse<Outcome<RequestInfo>>(existing);
        }

        if (needsKeys && Quorum.Approvers.CountAmongAdmins(_state.Users, view) < _state.Quorum.ApprovalsFor(wanted.Service))
        {
            return Proposal.Refuse<Outcome<RequestInfo>>(NoKeys);
        }

        if (Waiting.Count() >= MaxWaiting || StoredRequests.Count() - expired.Length >= MaxStored)
        {
            return Proposal.Refuse<Outcome<RequestInfo>>(TooMany);
        }

        return Proposal.Write<Outcome<RequestInfo>>(Describe(request), [request.Put(), newest, .. expired]);
    }

    // Returns the current version of a request. Also makes the commit depend on the request, the quorum and the admins.
    private RequestRecord? ReadCurrent(ISealedView view, RequestRecord earlier)
    {
        view.Version(earlier.Path);
        view.Version(QuorumRecord.Path);
        Quorum.Approvers.CountAmongAdmins(_state.Users, view); // only to depend on the admins' records
        return ValidRequests.FirstOrDefault(request => request.Id == earlier.Id);
    }

    // Returns the signers who are still admins, and still have the key or password with which they approved.
    private IEnumerable<UserRecord> ValidApproversOf(RequestRecord request) =>
        from signer in request.Signers
        let user = _state.Users.Find(signer.User)
        where user is { Role: Role.Admin } && RequestRecord.IsCredentialOf(user, signer.Key)
        select user;

    private RequestInfo Describe(RequestRecord request)
    {
        string[] names = [.. ValidApproversOf(request).Select(user => user.Name)];
        int missing = Math.Max(0, _state.Quorum.ApprovalsFor(request.Service) - names.Length);
        return new(request.Number, request.Id, request.Expires, request.Text, request.Question, request.Answer, names, missing, request.HasUsedOperation);
    }
}
