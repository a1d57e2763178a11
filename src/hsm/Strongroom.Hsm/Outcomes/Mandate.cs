using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Outcomes;

/// <summary>
/// Permission for one change of the cluster. It is checked again in the transaction that makes the change, because meanwhile the caller may
/// have been deleted, a password changed, an approver removed, or more approvals required.
/// </summary>
public sealed class Mandate
{
    private readonly Func<ISealedView, Cause?> _refuse;
    private readonly Action<Cause?>? _end;
    private readonly Func<ISealedView, Change[]>? _use;

    /// <param name="refuse">Returns why the permission is not valid in a state of the cluster, or null if it is valid.</param>
    /// <param name="end">Receives the result of the change.</param>
    /// <param name="use">Returns the changes that use the permission up.</param>
    internal Mandate(Func<ISealedView, Cause?> refuse, Action<Cause?>? end = null, Func<ISealedView, Change[]>? use = null)
    {
        _refuse = refuse;
        _end = end;
        _use = use;
    }

    /// <summary>Returns the changes that must be committed together with the permitted change.</summary>
    internal Change[] UseUp(ISealedView view) => _use?.Invoke(view) ?? [];

    /// <summary>Returns why the change is no longer allowed, or null. The commit then depends on the checked records.</summary>
    internal Cause? FindRefusal(ISealedView view) => _refuse(view);

    /// <summary>Reports the result of the change. If it was refused, nothing has changed, and its approval can be used again.</summary>
    /// <param name="cause">The cause of the refusal; null if the change was made.</param>
    internal void End(Cause? cause) => _end?.Invoke(cause);
}
