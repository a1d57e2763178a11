using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Quorum;

namespace Strongroom.Hsm.Authorization;

/// <summary>
/// Permission to use one object for one purpose. Its key stays open until the lease is disposed. Only <see cref="KeyRing"/> creates leases.
/// </summary>
internal readonly struct KeyLease(HsmObject item, KeyMaterial? material, TakenApproval? approval) : IDisposable
{
    /// <summary>The object, in the version for which the permission was decided.</summary>
    public HsmObject Object { get; } = item;

    public bool HasMaterial => material is not null;

    public KeyMaterial Material => material ?? throw new InvalidOperationException("The object is not a key.");

    /// <summary>Reports success (null) or a refusal. Only success and CommitUnknown use up the approval.</summary>
    public void ReportResult(Cause? cause) => approval?.End(cause);

    /// <summary>The approval of the operation, for code that reports the result later; null if none was needed.</summary>
    public TakenApproval? Approval => approval;

    public void Dispose() => material?.Release();
}
