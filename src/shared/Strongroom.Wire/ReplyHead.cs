namespace Strongroom.Wire;

/// <summary>The items that every reply starts with.</summary>
/// <param name="Id">the id of the request</param>
/// <param name="Rv">a CKR_ value; 0 is CKR_OK</param>
/// <param name="Epoch">the cluster's epoch that the HSM knows</param>
/// <param name="Sequence">the sequence of the last change that the HSM has applied in that epoch</param>
public readonly record struct ReplyHead(ulong Id, ulong Rv, ulong Epoch, ulong Sequence);
