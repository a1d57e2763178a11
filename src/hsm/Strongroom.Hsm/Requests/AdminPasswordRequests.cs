using Strongroom.Files;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Users;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Requests;

/// <summary>Requests in which admins give their passwords without a login. Wrong passwords count as in a login.</summary>
public sealed class AdminPasswordRequests
{
    private readonly AdminCredentials _credentials;
    private readonly ApprovalRequests _requests;
    private readonly UserTable _users;
    private readonly Committer _committer;
    private readonly Journal _journal;

    internal AdminPasswordRequests(AdminCredentials credentials, ApprovalRequests requests, UserTable users, Committer committer, Journal journal)
    {
        _credentials = credentials;
        _requests = requests;
        _users = users;
        _committer = committer;
        _journal = journal;
    }

    /// <summary>
    /// Only checks the passwords. Skips admins who have a second factor, so that their passwords can't be tested alone.
    /// </summary>
    public async ValueTask<Outcome> CheckAsync(IReadOnlyList<AdminCredential> credentials, CancellationToken cancel)
    {
        // Another HSM may have changed a password a moment ago.
        if (await _committer.TryCatchUpAsync(cancel) is { IsOk: false } storeFailure)
        {
            return storeFailure;
        }

        foreach (AdminCredential credential in credentials.Where(credential => !HasSecondFactor(credential.Name)))
        {
            AdminCredential passwordOnly = credential with { Signature = default };
            var authenticated = await _credentials.AuthenticateAsync([passwordOnly], "check the password", cancel);
            if (!authenticated.IsOk)
            {
                return authenticated.Cause;
            }

            await _journal.RecordPasswordCheckAsync(_users.NameForAudit(credential.Name, Role.Admin), Rv.Ok);
        }

        return Outcome.Ok;
    }

    /// <summary>
    /// Approves a request with passwords. It needs the credentials of as many admins as the request's service requires.
    /// Admins gain no new right from this, because they could also register approval keys with these credentials.
    /// </summary>
    /// <param name="answer">See <see cref="ApprovalRequests.ApproveAsync"/>.</param>
    public async ValueTask<Outcome> ApproveAsync(string id, IReadOnlyList<AdminCredential> credentials, string answer, CancellationToken cancel)
    {
        Outcome<RequestRecord> request = await _requests.FindByIdAsync(id, cancel);
        if (!request.IsOk)
        {
            return request.Cause;
        }

        Outcome done = _credentials.PasswordsMayApprove(request.Value.Service)
            ? await AddApprovalsAsync(request.Value, credentials, answer, cancel)
            : Refusals.PasswordsDontApprove;
        foreach (string admin in credentials.Select(credential => credential.Name).Distinct())
        {
            await new ApprovalEvents(_journal, _users).LogDecisionAsync(Events.ApproveRequest, request.Value, admin, sender: null, done.Rv);
        }

        return done;
    }

    private async ValueTask<Outcome> AddApprovalsAsync(
        RequestRecord request,
        IReadOnlyList<AdminCredential> credentials,
        string answer,
        CancellationToken cancel
    )
    {
        // The id is random, so a signature is valid for only one request.
        string code = OperationTexts.Code(request.Text);
        string operations = OperationTexts.Escape(string.Join("; ", request.Operations));
        string statement = $"approve request {request.Number} with the code {code} and the id {request.Id}: {operations}";
        Outcome<UserRecord[]> admins = await _credentials.AuthenticateAsync(credentials, statement, cancel);
        if (!admins.IsOk)
        {
            return admins.Cause;
        }

        (UserId, byte[])[] approvals = [.. admins.Value.Select(admin => (admin.Id, RequestRecord.PasswordMark(admin)))];
        Mandate mandate = _credentials.CreateMandate(admins.Value, request.Service);
        return (await _committer.TryAsync(mandate, view => _requests.AddApprovals(view, request, approvals, answer), cancel)).WithoutValue();
    }

    private bool HasSecondFactor(string admin) => _users.FindByRawName(Role.Admin, admin) is { MultiFactor: true };
}
