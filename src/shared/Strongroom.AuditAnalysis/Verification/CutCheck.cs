namespace Strongroom.Audit.Verification;

/// <summary>Tracks the newest segments whose deletion the HSM has signed. Anyone can append a record, so a cut counts only after its head.</summary>
internal sealed class CutCheck
{
    private (uint Deleted, uint Moved) _read;
    private (uint Deleted, uint Moved) _marked;
    private (uint Deleted, uint Moved) _signed;

    /// <summary>Whether there is any cut record, signed or not.</summary>
    public bool HasAny { get; private set; }

    public void AddCut(CutRecord cut)
    {
        HasAny = true;
        var wasMoved = cut.Reason == StoredReceipt.CutReason;
        _read = (Deleted: cut.Segment, Moved: wasMoved ? cut.Segment : _read.Moved);
    }

    public void OnMarkRecord() => _marked = _read;

    public void OnValidHead() => _signed = _marked;

    /// <summary>Forgets unsigned cuts. Call this where segments are missing: later heads can't prove those cuts.</summary>
    public void ForgetUnsigned()
    {
        _read = _signed;
        _marked = _signed;
    }

    public bool IsDeleted(uint segment) => segment <= _signed.Deleted;

    public bool IsInRepository(LogHole hole) => hole.After.Segment - 1 <= _signed.Moved;
}
