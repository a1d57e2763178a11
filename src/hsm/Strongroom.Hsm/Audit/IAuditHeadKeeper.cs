using Strongroom.Audit;

namespace Strongroom.Hsm.Audit;

/// <summary>Stores the newest head outside the log: in the cluster's store, protected by the cluster's head.</summary>
public interface IAuditHeadKeeper
{
    /// <summary>The newest stored head of this HSM; null if there is none.</summary>
    AuditHead? Newest { get; }

    /// <summary>Stores a newer head. A failure is logged, and the next head is stored instead.</summary>
    Task KeepAsync(AuditHead head, CancellationToken cancel);
}
