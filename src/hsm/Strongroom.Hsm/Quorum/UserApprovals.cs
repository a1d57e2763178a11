using Strongroom.Files;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Quorum;

/// <summary>The approvals of operations on a user. A request has only the user's name, so they would also count for a later user of that name.</summary>
internal sealed class UserApprovals(ClusterView state)
{
    /// <summary>Returns a mandate for a user's deletion that also drops the approvals of all other operations on that user.</summary>
    public Mandate DropWith(Mandate deletion, string name, Role role)
    {
        return new Mandate(deletion.FindRefusal, deletion.End, UseUp);

        Change[] UseUp(ISealedView view)
        {
            List<Change> changes = [.. deletion.UseUp(view)];
            foreach (RequestRecord request in ListApproved(name, role).ExceptBy(changes.ConvertAll(change => change.Path), request => request.Path))
            {
                view.Version(request.Path);

                // The admins have signed the expiry. Changing it keeps their signatures from being sent again.
                changes.Add((request with { Signers = [], Expires = request.Expires - 1 }).Put());
            }

            return [.. changes];
        }
    }

    private IEnumerable<RequestRecord> ListApproved(string name, Role role) =>
        state
            .ModuleRecords.Values.Where(record => record.Path.StartsWith(RequestRecord.Prefix, StringComparison.Ordinal))
            .Select(RequestRecord.Read)
            .OfType<RequestRecord>()
            .Where(request => request is { Expires: > 0, HasUsedOperation: false, Signers.IsEmpty: false })
            .Where(request => request.Operations.Any(operation => OperationTexts.FindUser(operation) == ((int)role, name.ToLowerInvariant())));
}
